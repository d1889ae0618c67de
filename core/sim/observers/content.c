#include "sim/observers/content.h"

#include "wire/json_read.h"

#include <stdio.h>

/* Reads the fields of a body, one after the other. */
struct fields {
  struct json_reader reader;
  struct bytes scratch;
  bool has_more;
  struct slice head; /* the line up to and including the brace that opens the body */
};

/* A field as the line spells it. */
struct field {
  struct slice key; /* with its quotes and its colon */
  struct slice value;
  bool is_type, is_reply_id, is_id;
};

/* Begins to read a line. Returns whether it has a body. The caller must free `scratch`. */
static bool open_body(struct fields *f, struct slice line)
{
  struct json_reader *r = &f->reader;
  struct slice key = {};
  *f = (struct fields){};
  json_reader_init(r, line, JSON_WIDE_DEPTH, &f->scratch);
  r->takes_wide = 1;
  if (json_peek(r) != JSON_OBJECT || json_enter(r) != 0)
    return false;
  while (json_next_key(r, &key) == 1) {
    if (slice_equal(key, SLICE("body"))) {
      f->has_more = json_peek(r) == JSON_OBJECT && json_enter(r) == 0;
      f->head = (struct slice){line.data, json_position(r)};
      break;
    }
    if (json_skip(r) != 0)
      break;
  }
  return f->has_more;
}

static bool next_field(struct fields *f, struct field *out)
{
  struct json_reader *r = &f->reader;
  struct slice name = {};
  f->has_more = f->has_more && json_next_key(r, &name) == 1;
  if (!f->has_more)
    return false;
  out->key = (struct slice){r->key, (size_t)(r->at - r->key)};
  out->is_type = slice_equal(name, SLICE("type"));
  out->is_reply_id = slice_equal(name, SLICE("in_reply_to"));
  out->is_id = out->is_reply_id || slice_equal(name, SLICE("msg_id"));
  (void)json_next_byte(r);
  const char *start = r->at;
  f->has_more = json_skip(r) == 0;
  out->value = (struct slice){start, (size_t)(r->at - start)};
  return f->has_more;
}

uint64_t content_hash(struct slice line)
{
  struct fields f;
  uint64_t sum = 0;
  (void)open_body(&f, line);
  for (struct field field; next_field(&f, &field);)
    if (!field.is_id)
      sum += hash_bytes(field.value.data, field.value.length,
                        hash_bytes(field.key.data, field.key.length, 0));
  bytes_free(&f.scratch);
  return sum;
}

bool content_is_reply(struct slice line)
{
  struct fields f;
  bool is_reply = false;
  (void)open_body(&f, line);
  for (struct field field; !is_reply && next_field(&f, &field);)
    is_reply = field.is_reply_id && !slice_equal(field.value, SLICE("null"));
  bytes_free(&f.scratch);
  return is_reply;
}

void content_type(struct slice line, struct error *out)
{
  struct fields f;
  error_set(out, "null");
  (void)open_body(&f, line);
  for (struct field field; next_field(&f, &field);)
    if (field.is_type)
      error_set(out, "%.*s", (int)field.value.length, field.value.data);
  bytes_free(&f.scratch);
}

/* Appends the fields of a body to `text`, which stays shorter than `size`. Returns 0, or -1 on out
 * of memory. */
static int abridge_fields(struct fields *f, struct bytes *text, size_t size)
{
  constexpr size_t LONGEST_VALUE = 80;
  constexpr size_t TYPE_ROOM = 100; /* other fields leave this much, since the type may come last */
  const char *comma = "";
  for (struct field field; next_field(f, &field);) {
    char stand_in[40];
    if (field.value.length > LONGEST_VALUE) {
      (void)snprintf(stand_in, sizeof stand_in, "\"<%zu bytes>\"", field.value.length);
      field.value = slice_of(stand_in);
    }
    const size_t reserved = sizeof ",}}" + (field.is_type ? 0 : TYPE_ROOM);
    if (text->length + field.key.length + field.value.length + reserved > size)
      continue;
    if (bytes_append_slice(text, slice_of(comma)) != 0 ||
        bytes_append_slice(text, field.key) != 0 || bytes_append_slice(text, field.value) != 0)
      return -1;
    comma = ",";
  }
  return bytes_append_slice(text, SLICE("}}"));
}

void content_abridge(struct slice line, char *out, size_t size)
{
  struct fields f = {};
  struct bytes text = {};
  if (line.length >= size && open_body(&f, line) && bytes_append_slice(&text, f.head) == 0 &&
      abridge_fields(&f, &text, size) == 0)
    line = bytes_slice(&text);
  const size_t length = line.length < size ? line.length : size - 1;
  memcpy(out, line.data, length);
  out[length] = '\0';
  bytes_free(&text);
  bytes_free(&f.scratch);
}
