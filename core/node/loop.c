/* A turn: wait, read what is there, hand over each complete line, run what is due, and write all
 * that this produced at once. While nobody reads our output, no more than OUTPUT_HIGH of it
 * collects: then nothing more is read. */
#include "node/loop.h"

enum { OUTPUT_HIGH = 64 << 20, DRAIN_US = 10 * 1000000 };

/* Hands all complete lines to the node, and at the end of the input what is behind the last
 * newline. */
static void feed(struct node *n, struct lines *lines, int is_end)
{
  struct slice line;
  enum lines_result result;
  while ((result = lines_next(lines, &line)) != LINES_MORE)
    if (result == LINES_LINE)
      node_receive(n, line);
    else
      node_refuse_long_line(n, line);
  if (is_end && lines_last(lines, &line) == LINES_LINE)
    node_receive(n, line);
}

/* Waits and moves bytes once. POSIX_END: the reader of our output has gone away. */
static enum posix_result turn(struct node *n, struct posix *p, struct lines *lines, int *input_open,
                              int64_t deadline_us, struct error *e)
{
  int want = 0;
  if (*input_open && posix_pending(p) < OUTPUT_HIGH)
    want |= POSIX_READABLE;
  if (posix_pending(p) > 0)
    want |= POSIX_WRITABLE;
  if (posix_wait(p, want, deadline_us) & POSIX_READABLE) {
    enum posix_result result = posix_read(p, lines, e);
    if (result == POSIX_FAILED)
      return result;
    feed(n, lines, result == POSIX_END);
    *input_open = result != POSIX_END;
  }
  node_advance(n);
  return posix_flush(p, e);
}

static int is_alive(enum posix_result result)
{
  return result == POSIX_OK || result == POSIX_AGAIN;
}

/* After the end of input: lets the handlers of received messages end, for so long, and
 * then writes what is left, however slow the reader is. */
static enum posix_result finish(struct node *n, struct posix *p, struct lines *lines,
                                struct error *e)
{
  int64_t give_up_us = p->now_us + DRAIN_US;
  int input_open = 0;
  enum posix_result result = posix_flush(p, e);
  while (is_alive(result) && n->unfinished > 0 && p->now_us < give_up_us) {
    int64_t deadline_us = node_next_deadline_us(n);
    result = turn(n, p, lines, &input_open, deadline_us < give_up_us ? deadline_us : give_up_us, e);
  }
  while (result == POSIX_AGAIN) {
    (void)posix_wait(p, POSIX_WRITABLE, INT64_MAX);
    result = posix_flush(p, e);
  }
  return result;
}

int loop_run(struct node *n, struct posix *p, size_t max_line_bytes, struct error *e)
{
  struct lines lines;
  int input_open = 1;
  enum posix_result result = POSIX_OK;
  lines_init(&lines, max_line_bytes);
  while (input_open && is_alive(result))
    result = turn(n, p, &lines, &input_open, node_next_deadline_us(n), e);
  if (is_alive(result)) {
    node_close_input(n);
    result = finish(n, p, &lines, e);
  }
  lines_free(&lines);
  return result == POSIX_FAILED ? -1 : 0;
}
