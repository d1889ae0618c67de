/* Each turn waits, reads, hands complete lines to the node, runs due timers, and writes all output
 * at once. The loop takes no input while OUTPUT_HIGH bytes of output are unwritten.
 *
 * It also pauses its input after DISK_LAG_BYTES during one sync that a task waits for. But replies
 * and messages of other nodes come on the same input. If the node may get any, the pause ends after
 * PAUSE_US, and the node refuses the requests of clients until the sync ends.
 *
 * Finally, it pauses its input while MANY_TASKS are unfinished and the callers of a lock or a group
 * commit wait for the processor (see handover.h). Every PAUSE_US it takes the lines up to the first
 * that starts another waiting task. It does not pause while a request is open, since the reply
 * would time out behind the unread lines. Heartbeats would wait there too, so a node with peers
 * pauses only at MANY_TASKS_WITH_PEERS, when its memory is the greater danger. */
#include "node/loop.h"

#include "node/task.h"

enum { TURN_BYTES = 256 << 10, OUTPUT_HIGH = 64 << 20, DRAIN_US = 10 * 1000000 };
enum { DISK_LAG_BYTES = 4 << 20, PAUSE_US = 100000 };
enum { MANY_TASKS = 1024, MANY_TASKS_WITH_PEERS = 32768 };

/* Returns until when to take no input, given that time from the last turn; 0: the disk keeps up. */
static int64_t pause_until(const struct node *n, int64_t now_us, int64_t until_us)
{
  if (node_disk_lag_bytes(n) < DISK_LAG_BYTES)
    return 0;
  if (n->rpcs.count == 0 && n->count <= 1)
    return NODE_NEVER;
  return until_us == 0 || until_us == NODE_NEVER ? now_us + PAUSE_US : until_us;
}

static int is_overloaded(const struct node *n)
{
  const size_t many_tasks = n->count > 1 ? MANY_TASKS_WITH_PEERS : MANY_TASKS;
  return n->is_behind && n->busy_count >= many_tasks && n->rpcs.count == 0;
}

static void refuse_clients_if(struct node *n, int refuses)
{
  if (refuses && !n->refuses_clients)
    node_log(n, SLICE("the disk lags; clients get error 11 until its sync ends"));
  n->refuses_clients = refuses;
}

/* Hands complete lines to the node. At the end of the input, the last needs no newline. Stops
 * after TURN_BYTES of output, so long replies do not pile up, and when a line adds to the tasks of
 * an overloaded node. Returns whether it stopped early. */
static int feed(struct node *n, const struct posix *p, struct lines *lines, int is_end)
{
  size_t enough = posix_pending(p) + TURN_BYTES;
  struct slice line;
  enum lines_result result;
  while ((result = lines_next(lines, &line)) != LINES_MORE) {
    const size_t busy_count = n->busy_count;
    if (result == LINES_LINE)
      node_receive(n, line);
    else
      node_refuse_long_line(n, line);
    if (posix_pending(p) >= enough || (is_overloaded(n) && n->busy_count > busy_count))
      return 1;
  }
  if (is_end && lines_last(lines, &line) == LINES_LINE)
    node_receive(n, line);
  return 0;
}

int loop_run(struct node *n, struct posix *p, struct error *e)
{
  struct lines lines;
  enum posix_result in = POSIX_OK, out = POSIX_OK;
  int64_t give_up_us = NODE_NEVER; /* on handlers that outlive the input */
  int64_t paused_until_us = 0, fed_at_us = 0;
  int has_lines = 0; /* whether unhandled lines may be left */
  lines_init(&lines, (size_t)n->limits.line_bytes);
  while (in != POSIX_FAILED && (out == POSIX_OK || out == POSIX_AGAIN) &&
         (in != POSIX_END || (n->unfinished > 0 && p->now_us < give_up_us))) {
    const int64_t first_id = n->next_msg_id;
    paused_until_us = pause_until(n, p->now_us, paused_until_us);
    const int is_paused = paused_until_us != 0 && p->now_us < paused_until_us;
    const int is_catching_up = is_overloaded(n) && p->now_us < fed_at_us + PAUSE_US;
    const int has_room = posix_pending(p) < OUTPUT_HIGH && !is_paused && !is_catching_up;
    int want = out == POSIX_AGAIN ? POSIX_WRITABLE : 0;
    if (has_room && !has_lines && in != POSIX_END)
      want |= POSIX_READABLE;
    int64_t next_us = has_room && has_lines ? p->now_us : node_next_deadline_us(n);
    if (is_paused && paused_until_us < next_us)
      next_us = paused_until_us;
    if (posix_wait(p, want, next_us < give_up_us ? next_us : give_up_us) & POSIX_READABLE) {
      in = posix_read(p, &lines, e);
      has_lines = 1;
    }
    refuse_clients_if(n, !is_paused && node_disk_lag_bytes(n) >= DISK_LAG_BYTES);
    if (has_room && has_lines) {
      has_lines = feed(n, p, &lines, in == POSIX_END);
      fed_at_us = p->now_us;
    }
    const size_t unfinished = n->unfinished;
    node_advance(n);
    if (first_id != n->next_msg_id)
      task_start_time_outs(n, first_id);
    if (in == POSIX_END && !n->input_is_closed) {
      node_close_input(n);
      give_up_us = p->now_us + DRAIN_US;
    } else if (in == POSIX_END && n->is_behind && n->unfinished < unfinished) {
      give_up_us = p->now_us + DRAIN_US; /* the handlers lack only the processor */
    }
    out = posix_flush(p, e);
  }
  if (n->unfinished > 0 && p->now_us >= give_up_us)
    node_logf(n, "hearsay: warning the input has ended; gave up on %zu unanswered %s after %d s",
              n->unfinished, n->unfinished == 1 ? "request" : "requests", DRAIN_US / 1000000);
  for (; out == POSIX_AGAIN; out = posix_flush(p, e)) /* however slow the reader is */
    (void)posix_wait(p, POSIX_WRITABLE, NODE_NEVER);
  lines_free(&lines);
  return in == POSIX_FAILED || out == POSIX_FAILED ? -1 : 0;
}
