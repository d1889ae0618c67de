#include "process/stale_replies.h"

#include "wire/envelope.h"

#include <string.h>

enum {
  TICK_US = 100000,
  PAUSE_US = 500000,     /* a longer gap between two turns is a pause */
  PATIENCE_US = 4500000, /* Maelstrom's timeout, less the gap that we do not count as a pause */
  MAX_CLIENTS = 1 << 20, /* bounds the table */
  MAX_DIGITS = 18,
};

void stale_replies_start(struct stale_replies *l, struct storage *s)
{
  *l = (struct stale_replies){.state = STALE_REPLIES_BEFORE_INIT, .storage = s};
}

void stale_replies_free(struct stale_replies *l)
{
  bytes_free(&l->sent_us);
}

int64_t stale_replies_deadline_us(const struct stale_replies *l)
{
  return l->state == STALE_REPLIES_ON ? l->turn_us + TICK_US : INT64_MAX;
}

void stale_replies_begin_turn(struct stale_replies *l, int64_t now_us, bool has_lines)
{
  if (l->state == STALE_REPLIES_ON && now_us - l->turn_us > PAUSE_US) {
    if (l->paused_us == 0)
      l->paused_us = l->turn_us;
    l->resumed_us = now_us;
  } else if (!has_lines && l->turn_us - l->resumed_us >= TICK_US) {
    l->paused_us = 0; /* Maelstrom has had a tick to write what did not fit into the pipe */
  }
  l->turn_us = now_us;
}

/* Removes `prefix` and then a number from the start of the text. Returns that number, or -1 if the
 * text begins with something else. */
static inline int64_t take_number(struct slice *text, struct slice prefix)
{
  if (text->length <= prefix.length || memcmp(text->data, prefix.data, prefix.length) != 0)
    return -1;
  size_t end = prefix.length;
  int64_t number = 0;
  for (; end < text->length && end < prefix.length + MAX_DIGITS; end++) {
    if (text->data[end] < '0' || text->data[end] > '9')
      break;
    number = number * 10 + (text->data[end] - '0');
  }
  *text = (struct slice){text->data + end, text->length - end};
  return end > prefix.length ? number : -1;
}

static void take_init(struct stale_replies *l, struct slice line)
{
  struct envelope init = {};
  struct error malformed; /* ignored: the node reports the error when it handles the line */
  l->state = STALE_REPLIES_OFF;
  if (envelope_read(&init, line, &malformed) == 0 && init.has_id) {
    const int64_t age_us = storage_write_age_us(l->storage, init.dest);
    l->state = STALE_REPLIES_ON;
    l->init_id = init.id;
    l->last_write_us = l->turn_us - (age_us < PATIENCE_US ? age_us : PATIENCE_US);
  }
  envelope_free(&init);
}

/* Maelstrom begins each line with the same two fields, so we need not parse the rest. */
static void take_request(struct stale_replies *l, struct slice line)
{
  const int64_t id = take_number(&line, SLICE("{\"id\":"));
  const int64_t client = take_number(&line, SLICE(",\"src\":\"c"));
  if (id < 0 || client < 0 || client >= MAX_CLIENTS)
    return;
  int64_t sent_us = l->paused_us != 0 ? l->paused_us : l->turn_us;
  if (id < l->init_id) {
    sent_us = l->last_write_us;
    l->resumed_us = l->turn_us;
  }
  const size_t offset = (size_t)client * sizeof sent_us;
  const int64_t none = 0;
  while (l->sent_us.length <= offset) {
    if (bytes_append(&l->sent_us, &none, sizeof none) != 0)
      return; /* out of memory, so this client gets its reply however late it is */
  }
  memcpy(l->sent_us.data + offset, &sent_us, sizeof sent_us);
}

void stale_replies_note(struct stale_replies *l, struct slice line)
{
  if (l->state == STALE_REPLIES_ON)
    take_request(l, line);
  else if (l->state == STALE_REPLIES_BEFORE_INIT)
    take_init(l, line);
}

bool stale_replies_must_drop(const struct stale_replies *l, struct slice dest)
{
  if (l->resumed_us == 0)
    return false;
  int64_t sent_us;
  const int64_t client = take_number(&dest, SLICE("c"));
  if (client < 0 || dest.length > 0 || (size_t)client >= l->sent_us.length / sizeof sent_us)
    return false;
  memcpy(&sent_us, l->sent_us.data + (size_t)client * sizeof sent_us, sizeof sent_us);
  return sent_us != 0 && sent_us < l->resumed_us && l->turn_us - sent_us >= PATIENCE_US;
}
