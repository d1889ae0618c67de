#include "live/input.h"

enum { BATCH_BYTES = 32 << 10, KEPT_BYTES = 1 << 20 };

static void replace_with_spaces(char *at, const char *end, char c)
{
  while ((at = memchr(at, c, (size_t)(end - at))) != nullptr)
    *at = ' ';
}

int input_add(struct input *in, struct process *p, struct slice text, enum input_order order)
{
  if (p->in < 0)
    return 0;
  const bool lags = input_deferred_bytes(in) > 0 || process_backlog(p) >= BATCH_BYTES;
  struct bytes *queue = order == INPUT_DEFERRABLE && lags ? &in->deferred : &p->input;
  if (bytes_reserve(queue, text.length + 1) != 0)
    return -1;
  char *line = queue->data + queue->length;
  (void)bytes_append_slice(queue, text);
  replace_with_spaces(line, line + text.length, '\n');
  replace_with_spaces(line, line + text.length, '\r');
  return bytes_append_byte(queue, '\n');
}

/* Moves the next batch of whole lines into the process's input. Returns false on out of memory. */
static bool release_batch(struct input *in, struct process *p)
{
  const size_t ahead = process_backlog(p), wanted = ahead > BATCH_BYTES ? ahead : BATCH_BYTES;
  struct slice batch = {in->deferred.data + in->first, input_deferred_bytes(in)};
  if (batch.length > wanted) {
    const char *newline = memchr(batch.data + wanted, '\n', batch.length - wanted);
    batch.length = (size_t)(newline - batch.data) + 1;
  }
  if (bytes_append_slice(&p->input, batch) != 0)
    return false;
  in->batch_end = p->taken + process_backlog(p);
  in->first += batch.length;
  if (in->first > in->deferred.length / 2) { /* so moving the rest takes amortised linear time */
    bytes_consume(&in->deferred, in->first);
    in->first = 0;
    bytes_trim(&in->deferred, KEPT_BYTES);
  }
  return true;
}

void input_flush(struct input *in, struct process *p)
{
  do
    (void)process_flush(p); /* a program that has closed its input ends soon */
  while (p->in >= 0 && input_deferred_bytes(in) > 0 && p->taken >= in->batch_end &&
         release_batch(in, p));
}

void input_free(struct input *in)
{
  bytes_free(&in->deferred);
  *in = (struct input){};
}
