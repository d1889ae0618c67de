/* json_hash.c - see json_hash.h. The hash is a sum over scalars, each mixed with its path. */
#include "wire/json_hash.h"

#include "base/hash.h"
#include "wire/json_read.h"

#include <string.h>

struct walk {
  struct json_reader reader;
  enum json_share share;
  bool is_in_string; /* bounds the recursion: strings in this text count as words */
};

/* The lowest hash among the keys of an array's objects, and how often that key occurs. This sample
 * does not depend on order. If the key repeats, the objects are records with the same fields. If it
 * occurs once, we take them for chunks of one large table. */
struct key_sample {
  uint64_t hash;
  size_t count;
};

struct text_sums {
  uint64_t words, separators;
};

enum { ROOT = 0 }; /* the path of the outermost value */

static bool is_separator(char c)
{
  return (unsigned char)c <= ' ' || c == '"' || c == ',' || c == ':' || c == '[' || c == '\\' ||
         c == ']' || c == '{' || c == '}' || c == ';' || c == '|' || c == '&' || c == '=';
}

/* Returns the length of the separator at an offset: 1, or more for a JSON escape. */
static size_t separator_length(struct slice text, size_t at)
{
  if (at + 1 >= text.length || text.data[at] != '\\')
    return 1;
  const size_t unicode = sizeof "\\u0000" - 1;
  return text.data[at + 1] == 'u' && at + unicode <= text.length ? unicode : 2;
}

static struct text_sums sums_of(struct slice text, int splits_at_slash)
{
  struct text_sums sums = {};
  for (size_t start = 0, end = 0; start < text.length; start = end) {
    while (end < text.length && !is_separator(text.data[end]) &&
           !(splits_at_slash && text.data[end] == '/'))
      end++;
    if (end > start) {
      sums.words += hash_bytes(text.data + start, end - start, 0);
    } else {
      end += separator_length(text, end);
      sums.separators += hash_bytes(text.data + start, end - start, 0);
    }
  }
  return sums;
}

uint64_t json_hash_words(struct slice text)
{
  return sums_of(text, 0).words;
}

static uint64_t mix(uint64_t path, enum json_kind kind, uint64_t hash)
{
  return hash_u64(hash_u64(path + kind) ^ hash);
}

static uint64_t of_number(struct number n)
{
  if (!n.is_double)
    return (uint64_t)n.integer;
  if (n.real >= (double)INT64_MIN && n.real < -(double)INT64_MIN &&
      n.real == (double)(int64_t)n.real)
    return (uint64_t)(int64_t)n.real;
  uint64_t bits;
  memcpy(&bits, &n.real, sizeof bits);
  return hash_u64(bits);
}

static const char *of_text(struct walk w, struct slice text, uint64_t path, uint64_t *out);
static uint64_t of_value(struct walk *w, uint64_t path, struct key_sample *sample);

/* Hashes a string. A string that is the whole value may have its own format, so a slash separates
 * words there too. */
static uint64_t of_string(const struct walk *w, struct slice text, uint64_t path)
{
  if (path == ROOT && w->share == JSON_SHARE_ANY)
    return sums_of(text, 1).words;
  const struct walk inner = {.share = w->share, .is_in_string = true};
  const bool may_be_json = text.length > 0 && (text.data[0] == '[' || text.data[0] == '{');
  uint64_t hash;
  if (may_be_json && !w->is_in_string &&
      of_text(inner, text, mix(path, JSON_STRING, 0), &hash) == nullptr)
    return hash;
  const struct text_sums sums = sums_of(text, path == ROOT);
  return mix(path, JSON_STRING, sums.words + sums.separators);
}

static void sample_key(struct key_sample *sample, uint64_t hash)
{
  if (sample->count == 0 || hash < sample->hash)
    *sample = (struct key_sample){.hash = hash, .count = 1};
  else if (hash == sample->hash)
    sample->count++;
}

static uint64_t of_object(struct walk *w, uint64_t path, struct key_sample *sample)
{
  struct json_reader *r = &w->reader;
  struct slice key = {};
  uint64_t sum = 0;
  (void)json_enter(r);
  while (r->error == nullptr && json_next_key(r, &key) == 1) {
    const uint64_t member = mix(path, JSON_OBJECT, hash_bytes(key.data, key.length, 0));
    if (sample != nullptr)
      sample_key(sample, member);
    if (path == ROOT && w->share == JSON_SHARE_MEMBERS)
      sum += member;
    sum += of_value(w, member, nullptr);
  }
  return sum;
}

static uint64_t of_array(struct walk *w, uint64_t path)
{
  struct json_reader *r = &w->reader;
  const uint64_t inside = mix(path, JSON_ARRAY, 0);
  struct key_sample sample = {};
  uint64_t merged = 0, apart = 0;
  (void)json_enter(r);
  while (r->error == nullptr && json_next(r, ']') == 1) {
    const uint64_t item = of_value(w, inside, &sample);
    merged += item;
    apart += hash_u64(item);
  }
  return w->share == JSON_SHARE_ANY || sample.count == 1 ? merged : apart;
}

/* Reads the next value, and returns its hash. `sample` is NULL unless the value is an item of an
 * array. Errors are recorded in the reader. */
static uint64_t of_value(struct walk *w, uint64_t path, struct key_sample *sample)
{
  struct json_reader *r = &w->reader;
  const enum json_kind kind = json_peek(r);
  struct slice text;
  struct number number;
  switch (kind) {
  case JSON_OBJECT:
    return of_object(w, path, sample);
  case JSON_ARRAY:
    return of_array(w, path);
  case JSON_STRING:
    return json_read_string(r, &text) == 0 ? of_string(w, text, path) : 0;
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

static const char *of_text(struct walk w, struct slice text, uint64_t path, uint64_t *out)
{
  struct bytes scratch = {};
  json_reader_init(&w.reader, text, JSON_WIDE_DEPTH, &scratch);
  *out = of_value(&w, path, nullptr);
  (void)json_end(&w.reader);
  bytes_free(&scratch);
  return w.reader.error;
}

const char *json_hash(struct slice text, enum json_share share, uint64_t *out)
{
  return of_text((struct walk){.share = share}, text, ROOT, out);
}
