#include "sim/supervisor/main/rerun.h"

#include "base/hash.h"
#include "sim/supervisor/scheduler/spinning.h"
#include "sim/turn/turn.h"

enum { MAX_RECORDED_BYTES = 32 << 20 };

/* Each turn follows its length; empty if the turns took too much memory. */
static struct bytes turns;
static size_t next_at; /* the offset of the next turn; at the end unless a rerun is under way */
static uint64_t sent, sent_again; /* hashes of all messages of the run, and of the rerun */

void rerun_record(struct slice turn)
{
  struct turn_head head;
  memcpy(&head, turn.data, sizeof head);
  if (!node.is_server || (turns.length == 0 && head.todo != TURN_START))
    return;
  if (head.todo == TURN_START) {
    turns.length = sent = sent_again = 0;
    spinning_reset();
  }
  if (turns.length + turn.length > MAX_RECORDED_BYTES ||
      bytes_append(&turns, &turn.length, sizeof turn.length) != 0 ||
      bytes_append_slice(&turns, turn) != 0)
    bytes_free(&turns);
  next_at = turns.length;
}

int rerun_begin(void)
{
  const bool can_help = node.failure[0] == ENDING_BUSY_THREAD && turns.length > 0 &&
                        next_at == turns.length && spinning_plan_steps();
  next_at = can_help ? 0 : turns.length;
  sent_again = can_help ? 0 : sent;
  return can_help;
}

bool rerun_next_turn(struct slice *turn)
{
  if (next_at == turns.length)
    return false;
  memcpy(&turn->length, turns.data + next_at, sizeof turn->length);
  turn->data = turns.data + next_at + sizeof turn->length;
  next_at += sizeof turn->length + turn->length;
  return true;
}

int rerun_repeats_answer(struct slice messages)
{
  const bool is_repeated = next_at < turns.length;
  if (turns.length == 0)
    return 0;
  if (!is_repeated && sent_again != sent)
    node_fail(
      ENDING_ENGINE,
      "has a thread that spins, and did not repeat when it was run again to interrupt that thread");
  sent_again = hash_bytes(messages.data, messages.length, sent_again);
  if (!is_repeated)
    sent = sent_again;
  return is_repeated;
}
