/* json_hash.c - see json_hash.h. The hash is a sum over scalars, each mixed with its path. */
#include "wire/json_hash.h"

#include "base/hash.h"
#include "wire/json_read.h"

#include <string.h>

struct walk {
  struct json_reader reader;
  int splits_items;
  int is_in_string; /* bounds the recursion: strings in this text count as words */
};

static int is_separator(char c)
{
  return (unsigned char)c <= ' ' || c == '"' || c == ',' || c == ':' || c == '[' || c == '\\' ||
         c == ']' || c == '{' || c == '}' || c == ';' || c == '|' || c == '&' || c == '=';
}

/* The bytes of the separator at an offset: more than one for an escape of JSON. */
static size_t separator_length(struct slice text, size_t at)
{
  if (at + 1 >= text.length || text.data[at] != '\\')
    return 1;
  return text.data[at + 1] == 'u' ? sizeof "\\u0000" - 1 : 2;
}

uint64_t json_hash_words(struct slice text)
{
  uint64_t sum = 0;
  for (size_t start = 0, end = 0; start < text.length; start = end) {
    while (end < text.length && !is_separator(text.data[end]))
      end++;
    if (end > start)
      sum += hash_bytes(text.data + start, end - start, 0);
    end += separator_length(text, end);
  }
  return sum;
}

static uint64_t mix(uint64_t path, enum json_kind kind, uint64_t hash)
{
  return hash_u64(hash_u64(path + kind) ^ hash);
}

static uint64_t of_number(struct number n)
{
  if (!n.is_double)
    return (uint64_t)n.integer;
  if (n.real >= -0x1p63 && n.real < 0x1p63 && n.real == (double)(int64_t)n.real)
    return (uint64_t)(int64_t)n.real;
  uint64_t bits;
  memcpy(&bits, &n.real, sizeof bits);
  return hash_u64(bits);
}

static const char *of_text(struct walk w, struct slice text, uint64_t *out);

static uint64_t of_string(const struct walk *w, struct slice text)
{
  const struct walk inner = {.splits_items = w->splits_items, .is_in_string = 1};
  const int may_be_json = text.length > 0 && (text.data[0] == '[' || text.data[0] == '{');
  uint64_t hash;
  if (may_be_json && !w->is_in_string && of_text(inner, text, &hash) == NULL)
    return hash;
  return json_hash_words(text) + text.length;
}

/* Reads the next value. After an error, the reader has it. */
static uint64_t of_value(struct walk *w, uint64_t path)
{
  struct json_reader *r = &w->reader;
  const enum json_kind kind = json_peek(r);
  struct slice text;
  struct number number;
  uint64_t sum = 0;
  switch (kind) {
  case JSON_OBJECT:
    (void)json_enter(r);
    while (r->error == NULL && json_next_key(r, &text) == 1)
      sum += of_value(w, mix(path, kind, of_string(w, text)));
    return sum;
  case JSON_ARRAY:
    (void)json_enter(r);
    path = mix(path, kind, 0);
    while (r->error == NULL && json_next(r, ']') == 1) {
      const uint64_t item = of_value(w, path);
      sum += w->splits_items ? item : hash_u64(item);
    }
    return sum;
  case JSON_STRING:
    return json_read_string(r, &text) == 0 ? mix(path, kind, of_string(w, text)) : 0;
  case JSON_NUMBER:
    return json_read_number(r, &number) == 0 ? mix(path, kind, of_number(number)) : 0;
  case JSON_NULL:
  case JSON_FALSE:
  case JSON_TRUE:
    return json_read_word(r, kind) == 0 ? mix(path, kind, 0) : 0;
  case JSON_ERROR:
    break;
  }
  return 0;
}

static const char *of_text(struct walk w, struct slice text, uint64_t *out)
{
  struct bytes scratch = {0};
  json_reader_init(&w.reader, text, JSON_WIDE_DEPTH, &scratch);
  *out = of_value(&w, 0);
  (void)json_end(&w.reader);
  bytes_free(&scratch);
  return w.reader.error;
}

const char *json_hash(struct slice text, int splits_items, uint64_t *out)
{
  return of_text((struct walk){.splits_items = splits_items}, text, out);
}
