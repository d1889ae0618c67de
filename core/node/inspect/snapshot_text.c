/* Prints a snapshot. */
#include "node/inspect/quote.h"
#include "node/inspect/snapshot.h"
#include "wire/utf8.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

enum { MAX_SHOWN = 10 }; /* the fields that we show of one table */

struct printer {
  const struct snapshot *snapshot;
  struct bytes *to;
  size_t full_at; /* tables are truncated once `to` has this length */
  size_t max_fields;
  int result;
};

struct field {
  const struct snapshot_entry *entry;
  struct slice key;
};

static void put(struct printer *p, const char *text)
{
  p->result |= bytes_append_slice(p->to, slice_of(text));
}

static struct slice text_of(const struct printer *p, struct snapshot_atom atom)
{
  return (struct slice){p->snapshot->texts.data + atom.start, atom.length};
}

/* Returns how many digits to print: 14 as Lua does, or more if 14 would read back as a different
 * number. */
static int digits_of(double number)
{
  char text[32];
  int digits = 14;
  for (; digits < 17; digits++)
    if (snprintf(text, sizeof text, "%.*g", digits, number) > 0 && strtod(text, nullptr) == number)
      break;
  return digits;
}

static void put_float(struct printer *p, uint64_t bits)
{
  double number;
  memcpy(&number, &bits, sizeof number);
  if (isnan(number))
    put(p, "nan");
  else if (isinf(number))
    put(p, number > 0 ? "math.huge" : "-math.huge");
  else if (number == floor(number) && fabs(number) < 1e19)
    p->result |= bytes_format(p->to, "%.1f", number);
  else
    p->result |= bytes_format(p->to, "%.*g", digits_of(number), number);
}

static void put_words(struct printer *p, struct slice text)
{
  for (size_t at = 0; at < text.length;) {
    const size_t length = utf8_printable(text.data + at, text.data + text.length);
    p->result |=
      length > 0 ? bytes_append(p->to, text.data + at, length) : bytes_append_byte(p->to, '?');
    at += length > 0 ? length : 1;
  }
}

static void put_atom(struct printer *p, struct snapshot_atom atom)
{
  if (atom.type == SNAPSHOT_INTEGER)
    p->result |= bytes_format(p->to, "%lld", (long long)atom.bits);
  else if (atom.type == SNAPSHOT_FLOAT)
    put_float(p, atom.bits);
  else if (atom.type == SNAPSHOT_STRING)
    p->result |= quote_text(text_of(p, atom), p->to);
  else
    put_words(p, text_of(p, atom));
  put(p, atom.is_cut ? ".." : "");
}

static bool is_name(const struct printer *p, struct snapshot_atom key, int allows_digits)
{
  const struct slice text = text_of(p, key);
  for (size_t i = 0; i < text.length; i++) {
    const char c = text.data[i];
    const bool is_letter = c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    if (!is_letter && !(allows_digits && i > 0 && c >= '0' && c <= '9'))
      return false;
  }
  return key.type == SNAPSHOT_STRING && text.length > 0 && !key.is_cut;
}

static void put_in_brackets(struct printer *p, struct snapshot_atom key)
{
  put(p, "[");
  put_atom(p, key);
  put(p, "]");
}

static void put_key(struct printer *p, struct snapshot_atom key)
{
  if (is_name(p, key, 1))
    put_words(p, text_of(p, key));
  else
    put_in_brackets(p, key);
  put(p, " = ");
}

static int by_key(const void *left, const void *right)
{
  const struct field *a = left, *b = right;
  const struct snapshot_atom x = a->entry->key, y = b->entry->key;
  if (x.type != y.type)
    return x.type - y.type;
  const bool is_code = a->entry->value.type == SNAPSHOT_CODE;
  if (x.type == SNAPSHOT_STRING && is_code != (b->entry->value.type == SNAPSHOT_CODE))
    return is_code ? 1 : -1; /* code comes last, so truncation keeps the data */
  const int order = slice_compare(&a->key, &b->key);
  return order != 0 ? order
                    : ((int64_t)x.bits > (int64_t)y.bits) - ((int64_t)x.bits < (int64_t)y.bits);
}

static bool is_list(const struct field *fields, size_t count)
{
  for (size_t i = 0; i < count; i++)
    if (fields[i].entry->key.type != SNAPSHOT_INTEGER || fields[i].entry->key.bits != i + 1)
      return false;
  return true;
}

static void put_size(struct printer *p, const struct snapshot_entry *e)
{
  p->result |= bytes_format(p->to, " (%s%lu %s)", e->value.is_cut ? "at least " : "",
                            (unsigned long)e->count, e->count == 1 ? "entry" : "entries");
}

static void put_value(struct printer *p, const struct snapshot_entry *e);

/* Prints the fields of a table. For a long list it prints the last items, since lists usually
 * change at the end. Returns whether it has left out any fields. */
// NOLINTNEXTLINE(misc-no-recursion): SNAPSHOT_DEPTH ends it
static int put_fields(struct printer *p, const struct snapshot_entry *e, const struct field *fields,
                      size_t count)
{
  const bool is_set = e->value.type == SNAPSHOT_SET, has_keys = !is_set && !is_list(fields, count);
  const bool has_all = count == e->count || (e->value.type == SNAPSHOT_LOG && count > 0);
  const bool has_end = has_all || is_set;
  const size_t first = !has_keys && has_end && count > p->max_fields ? count - p->max_fields : 0;
  size_t at = first;
  put(p, first > 0 || (is_set && !has_all) ? "{.., " : "{");
  for (; at < count && at < first + p->max_fields && p->to->length < p->full_at; at++) {
    put(p, at > first ? ", " : "");
    if (has_keys)
      put_key(p, fields[at].entry->key);
    put_value(p, fields[at].entry);
  }
  if (at < count || !has_end)
    put(p, at > first ? ", .." : "..");
  put(p, "}");
  return first > 0 || at < count || !has_all;
}

// NOLINTNEXTLINE(misc-no-recursion): SNAPSHOT_DEPTH ends it
static void put_value(struct printer *p, const struct snapshot_entry *e)
{
  if (e->value.type < SNAPSHOT_TABLE) {
    put_atom(p, e->value);
    return;
  }
  struct field *fields = malloc(e->span * sizeof *fields);
  size_t count = 0;
  if (fields == nullptr) {
    p->result = -1;
    return;
  }
  for (const struct snapshot_entry *child = e + 1; child < e + e->span; child += child->span)
    fields[count++] = (struct field){child, text_of(p, child->key)};
  qsort(fields, count, sizeof *fields, by_key);
  if (e->value.type != SNAPSHOT_TABLE)
    put(p, e->value.type == SNAPSHOT_SET ? "set " : "log ");
  if (put_fields(p, e, fields, count) && (e->count > MAX_SHOWN || e == snapshot_root(p->snapshot)))
    put_size(p, e);
  free(fields);
}

int snapshot_print(const struct snapshot *s, const struct snapshot_entry *e, size_t max_bytes,
                   struct bytes *to)
{
  struct printer p = {s, to, to->length + max_bytes, MAX_SHOWN, 0};
  put_value(&p, e);
  return p.result;
}

int snapshot_print_root(const struct snapshot *s, size_t max_bytes, size_t max_fields,
                        struct bytes *to)
{
  struct printer p = {s, to, to->length + max_bytes, max_fields, 0};
  put_value(&p, snapshot_root(s));
  return p.result;
}

int snapshot_print_index(const struct snapshot *s, const struct snapshot_entry *e, struct bytes *to)
{
  struct printer p = {s, to, 0, 0, 0};
  if (is_name(&p, e->key, 0)) {
    put(&p, ".");
    put_words(&p, text_of(&p, e->key));
  } else {
    put_in_brackets(&p, e->key);
  }
  return p.result;
}
