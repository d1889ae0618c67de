#include "sim/observers/late_replies.h"

#include "base/hash.h"

#include <stdlib.h>
#include <string.h>

enum { EXPIRED_CALLS = 1 << 14 };

struct expired_call {
  uint64_t key;
  struct late_line *line; /* NULL if the slot is free */
  int64_t timeout_us, sent_us;
};

void late_replies_free(struct late_replies *l)
{
  free(l->expired);
  l->expired = nullptr;
}

static uint64_t key_of(struct slice node, int64_t msg_id)
{
  return hash_bytes(node.data, node.length, 0) + (uint64_t)msg_id;
}

static struct late_line *find_line(struct late_replies *l, const char *file, int line)
{
  for (size_t i = 0; i < l->count; i++)
    if (l->lines[i].line == line && strcmp(l->lines[i].file.text, file) == 0)
      return &l->lines[i];
  return nullptr;
}

/* Returns the entry of a call's line, and adds it if it is new. Returns NULL if there is no room. */
static struct late_line *line_of(struct late_replies *l, const struct timed_out_call *call)
{
  struct late_line *line = find_line(l, call->file, call->line);
  if (line != nullptr || l->count == LATE_REPLIES_LINES)
    return line;
  line = &l->lines[l->count++];
  (void)error_set(&line->file, "%s", call->file);
  line->line = call->line;
  return line;
}

void late_replies_note_time_out(struct late_replies *l, const struct timed_out_call *call)
{
  if (l->expired == nullptr)
    l->expired = calloc(EXPIRED_CALLS, sizeof *l->expired);
  if (l->expired == nullptr)
    return;
  const uint64_t key = key_of(call->node, call->msg_id);
  l->expired[key % EXPIRED_CALLS] = (struct expired_call){
    .key = key, .line = line_of(l, call), .timeout_us = call->timeout_us, .sent_us = call->sent_us};
}

void late_replies_note_in_time(struct late_replies *l, int64_t timeout_us)
{
  if (l->min_met_us == 0 || timeout_us < l->min_met_us)
    l->min_met_us = timeout_us;
}

static void widen(int64_t *min, int64_t *max, int64_t value)
{
  *min = value < *min ? value : *min;
  *max = value > *max ? value : *max;
}

/* Scripts and services write their messages without blanks, so a search finds a field. */
static bool is_time_out_error(struct slice reply)
{
  return slice_find(reply, SLICE("\"type\":\"error\"")) < reply.length &&
         slice_find(reply, SLICE("\"code\":0")) < reply.length;
}

void late_replies_note_stray(struct late_replies *l, struct slice node, int64_t in_reply_to,
                             struct slice reply, int64_t node_us)
{
  if (l->expired == nullptr)
    return;
  const uint64_t key = key_of(node, in_reply_to);
  struct expired_call *call = &l->expired[key % EXPIRED_CALLS];
  struct late_line *line = call->line;
  if (line == nullptr || call->key != key)
    return;
  call->line = nullptr; /* a copy of this reply does not count again */
  if (is_time_out_error(reply))
    return;
  const int64_t reply_us = node_us - call->sent_us;
  if (line->count++ == 0) {
    line->min_timeout_us = call->timeout_us;
    line->min_reply_us = reply_us;
  }
  widen(&line->min_timeout_us, &line->max_timeout_us, call->timeout_us);
  widen(&line->min_reply_us, &line->max_reply_us, reply_us);
}
