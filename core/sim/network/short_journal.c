#include "sim/network/short_journal.h"

#include "base/map.h"
#include "wire/json_write.h"

enum { LIST_BYTES = 100 }; /* a longer list of numbers is cut in a message to a client */

/* One line of the journal. */
struct event {
  int64_t time_us, id;
  bool is_send;
  struct slice src, dest, body; /* only for a send; the names are without their quotes */
};

/* An arrival or a drop of one copy of a message. */
struct fate {
  int64_t id, time_us;
  struct slice reason;     /* empty for an arrival */
  const struct fate *next; /* the message's next fate; its arrivals come before its drops */
};

struct fates {
  struct bytes list; /* of struct fate */
  struct map first;  /* from the id of a message to its first fate */
};

/* --- Each reader consumes the front of `text`, and an int result says whether it matched. --- */

static struct slice take(struct slice *text, size_t length)
{
  const struct slice front = {text->data, length};
  *text = (struct slice){text->data + length, text->length - length};
  return front;
}

static int skip(struct slice *text, struct slice word)
{
  if (text->length < word.length || memcmp(text->data, word.data, word.length) != 0)
    return 0;
  (void)take(text, word.length);
  return 1;
}

/* Reads up to the first `word`, and skips the word. */
static int read_until(struct slice *text, struct slice word, struct slice *before)
{
  *before = take(text, slice_find(*text, word));
  return skip(text, word);
}

static int read_line(struct slice *text, struct slice *line)
{
  if (text->length == 0)
    return 0;
  const char *end = memchr(text->data, '\n', text->length);
  *line = take(text, end == nullptr ? text->length : (size_t)(end - text->data));
  (void)skip(text, SLICE("\n"));
  return 1;
}

static bool is_digit(char c)
{
  return c >= '0' && c <= '9';
}

/* Reads `prefix` and the non-negative integer that follows it. */
static int read_number(struct slice *text, struct slice prefix, int64_t *number)
{
  size_t digits = 0;
  if (!skip(text, prefix))
    return 0;
  for (*number = 0; digits < text->length && is_digit(text->data[digits]); digits++) {
    if (*number >= INT64_MAX / 10)
      return 0;
    *number = *number * 10 + (text->data[digits] - '0');
  }
  return take(text, digits).length > 0;
}

/* Reads the rest of a send's line. Fields such as "queued" may precede the message. */
static int read_message(struct slice *text, struct event *e)
{
  struct slice fields;
  if (!read_until(text, SLICE("\"message\":{\"src\":\""), &fields) ||
      memchr(fields.data, '{', fields.length) != nullptr ||
      !read_until(text, SLICE("\",\"dest\":\""), &e->src) ||
      !read_until(text, SLICE("\",\"body\":"), &e->dest) || text->length < 2)
    return 0;
  e->body = take(text, text->length - 2);
  return skip(text, SLICE("}}"));
}

static int read_event(struct slice *text, struct event *e)
{
  if (!read_number(text, SLICE("{\"time\":"), &e->time_us))
    return 0;
  e->is_send = skip(text, SLICE(",\"event\":\"send\""));
  if (!e->is_send && !skip(text, SLICE(",\"event\":\"recv\"")))
    return 0;
  return read_number(text, SLICE(",\"id\":"), &e->id) && skip(text, SLICE(",")) &&
         (!e->is_send || read_message(text, e));
}

static int read_drop(struct slice *text, struct fate *drop)
{
  return read_number(text, SLICE("{\"time\":"), &drop->time_us) &&
         read_number(text, SLICE(",\"id\":"), &drop->id) && skip(text, SLICE(",\"reason\":\"")) &&
         read_until(text, SLICE("\"}"), &drop->reason) && drop->reason.length > 0;
}

/* --- The first pass finds out what became of each message. --- */

/* Links the arrivals and drops of each message, in the order of `fates->list`. The links point into
 * that list, so it must not grow afterwards. */
static int link_fates(struct fates *fates)
{
  struct fate *list = (void *)fates->list.data;
  for (size_t i = fates->list.length / sizeof *list; i-- > 0;) {
    list[i].next = map_get(&fates->first, (uint64_t)list[i].id);
    if (map_set(&fates->first, (uint64_t)list[i].id, &list[i]) != 0)
      return -1;
  }
  return 0;
}

/* Returns 0; or the number of the journal's first malformed line; or -1 on out of memory. */
static int64_t collect_fates(struct fates *fates, const struct journal_texts *texts)
{
  struct slice events = texts->events, drops = texts->drops, line;
  for (int64_t number = 1; read_line(&events, &line); number++) {
    struct event e = {};
    if (!read_event(&line, &e))
      return number;
    const struct fate arrival = {.id = e.id, .time_us = e.time_us};
    if (!e.is_send && bytes_append(&fates->list, &arrival, sizeof arrival) != 0)
      return -1;
  }
  while (read_line(&drops, &line)) {
    struct fate drop = {};
    if (read_drop(&line, &drop) && bytes_append(&fates->list, &drop, sizeof drop) != 0)
      return -1;
  }
  return link_fates(fates);
}

/* --- The second pass. Each write_ function returns 0, or -1 on out of memory. --- */

/* Returns the length of the JSON string with which the text begins, including its quotes. */
static size_t string_length(struct slice text)
{
  size_t at = 1;
  while (at < text.length && text.data[at] != '"')
    at += text.data[at] == '\\' ? 2 : 1;
  return at < text.length ? at + 1 : text.length;
}

static bool is_space(char c)
{
  return c == ' ' || c == '\t' || c == '\r';
}

/* If the text begins with numbers that run to the end of a list, as in `1, 2, 3]`, returns their
 * length without the bracket. Otherwise returns 0. */
static size_t numbers_length(struct slice text)
{
  for (size_t at = 0; at < text.length; at++) {
    const char c = text.data[at];
    if (!is_digit(c) && c != ',' && c != '.' && c != '-' && !is_space(c))
      return c == ']' ? at : 0;
  }
  return 0;
}

/* Writes the numbers of a list without spaces. If they take more than LIST_BYTES, an ellipsis
 * replaces those that do not fit. */
static int write_cut_numbers(struct bytes *out, struct slice numbers)
{
  char kept[LIST_BYTES];
  size_t length = 0, through_comma = 0;
  for (size_t at = 0; at < numbers.length; at++) {
    const char c = numbers.data[at];
    if (is_space(c))
      continue;
    if (length == sizeof kept) {
      const int result = bytes_append(out, kept, through_comma);
      return result | bytes_append_slice(out, SLICE("\"…\""));
    }
    kept[length++] = c;
    if (c == ',')
      through_comma = length;
  }
  return bytes_append(out, kept, length);
}

/* Writes a body without the spaces between its tokens. With `cuts_lists`, it also cuts each long
 * list of numbers that is the value of a field. */
static int write_body(struct bytes *out, struct slice body, int cuts_lists)
{
  int result = 0;
  char previous = '\0';
  while (body.length > 0) {
    const char c = body.data[0];
    const struct slice token = take(&body, c == '"' ? string_length(body) : 1);
    if (is_space(c))
      continue;
    result |= bytes_append_slice(out, token);
    if (cuts_lists && previous == ':' && c == '[')
      result |= write_cut_numbers(out, take(&body, numbers_length(body)));
    previous = c;
  }
  return result;
}

static int write_time(struct bytes *out, int64_t time_us, int64_t start_us)
{
  return json_write_int(out, (int64_t)((uint64_t)time_us - (uint64_t)start_us));
}

/* Writes a comma and a string whose text is escaped already. */
static int write_string(struct bytes *out, struct slice text)
{
  int result = bytes_append_slice(out, SLICE(",\""));
  result |= bytes_append_slice(out, text);
  return result | bytes_append_byte(out, '"');
}

/* Writes the time of each arrival. If no copy arrived, writes the reason for the last drop. */
static int write_fates(struct bytes *out, const struct fate *fate, int64_t start_us)
{
  int result = 0;
  if (fate != nullptr && fate->reason.length > 0) {
    while (fate->next != nullptr)
      fate = fate->next;
    return write_string(out, fate->reason);
  }
  for (; fate != nullptr && fate->reason.length == 0; fate = fate->next) {
    result |= bytes_append_byte(out, ',');
    result |= write_time(out, fate->time_us, start_us);
  }
  return result;
}

static bool is_client(struct slice name)
{
  return name.length >= 2 && name.data[0] == 'c' && is_digit(name.data[1]);
}

static int write_message(struct bytes *out, const struct event *send, const struct fates *fates,
                         int64_t start_us)
{
  int result = bytes_append_byte(out, '[');
  result |= write_time(out, send->time_us, start_us);
  result |= write_string(out, send->src);
  result |= write_string(out, send->dest);
  result |= bytes_append_byte(out, ',');
  const int cuts_lists = send->body.length > LIST_BYTES && is_client(send->dest);
  if (cuts_lists || memchr(send->body.data, ' ', send->body.length) != nullptr)
    result |= write_body(out, send->body, cuts_lists);
  else /* most bodies need no change, and one copy is much faster */
    result |= bytes_append_slice(out, send->body);
  result |= write_fates(out, map_get(&fates->first, (uint64_t)send->id), start_us);
  return result | bytes_append_byte(out, ']');
}

static int write_messages(struct bytes *out, const struct journal_texts *texts,
                          const struct fates *fates)
{
  struct slice events = texts->events, line, separator = SLICE("");
  int result = bytes_append_byte(out, '[');
  while (result == 0 && read_line(&events, &line)) {
    struct event e = {};
    if (read_event(&line, &e) && e.is_send) {
      result |= bytes_append_slice(out, separator);
      result |= write_message(out, &e, fates, texts->start_us);
      separator = SLICE(",\n");
    }
  }
  return result | bytes_append_byte(out, ']');
}

int64_t short_journal_write(struct bytes *out, const struct journal_texts *texts)
{
  struct fates fates = {};
  int64_t result = collect_fates(&fates, texts);
  if (result == 0)
    result = write_messages(out, texts, &fates);
  map_free(&fates.first);
  bytes_free(&fates.list);
  return result;
}
