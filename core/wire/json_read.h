/* json_read.h - reads JSON text in one pass. The caller asks what comes next, and takes it:
 *
 *   if (json_peek(&r) == JSON_OBJECT && json_enter(&r) == 0)
 *     while (json_next_key(&r, &key) == 1)
 *       json_skip(&r);
 *
 * The grammar is RFC 8259. Strings must be UTF-8, surrogate escapes must come in pairs, numbers
 * must fit 64 bits, and nesting has a limit. The same key may come twice.
 *
 * We do not use lua-cjson 2.1.0, because it turns every integer into a float, damages integers from
 * 10^14 on, and cannot tell an empty array from an empty object. */
#ifndef HEARSAY_WIRE_JSON_READ_H
#define HEARSAY_WIRE_JSON_READ_H

#include "base/bytes.h"
#include "wire/utf8.h"

/* The nesting limits of a node, and of the bench, which accepts as much as Maelstrom does. */
enum { JSON_MAX_DEPTH = 128, JSON_WIDE_DEPTH = 1000 };

enum json_kind {
  JSON_ERROR,
  JSON_NULL,
  JSON_FALSE,
  JSON_TRUE,
  JSON_NUMBER,
  JSON_STRING,
  JSON_ARRAY,
  JSON_OBJECT
};

/* A number without '.' and exponent is an integer, except "-0", which is the double -0.0. */
struct number {
  int is_double;
  int is_wide; /* an integer of more than 64 bits; see takes_wide */
  int64_t integer;
  double real;
};

struct json_reader {
  const char *text, *at, *end;
  struct bytes *scratch; /* the caller's buffer, for doubles and strings with escapes */
  int depth_left;
  int is_first;          /* no item or key was read yet in the innermost array or object */
  const char *key;       /* where the last key begins, at its quote */
  int takes_wide;        /* accept integers of more than 64 bits */
  const char *error;     /* static text that says what was expected; NULL: no error */
  size_t error_position; /* byte offset of the error in the text */
};

/* Begins to read a text, which must outlive the reader. Allocates nothing. */
void json_reader_init(struct json_reader *r, struct slice text, int max_depth,
                      struct bytes *scratch);

/* Records the first error and its place in the text. Returns -1. */
[[nodiscard]] static inline int json_fail(struct json_reader *r, const char *at, const char *why)
{
  if (r->error == nullptr) {
    r->error = why;
    r->error_position = (size_t)(at - r->text);
  }
  return -1;
}

/* Skips white space. Returns the next byte, or 0 at the end. */
ALWAYS_INLINE char json_next_byte(struct json_reader *r)
{
  if (USUALLY(r->end > r->at) && USUALLY(*r->at > ' '))
    return *r->at;
  for (; r->at < r->end; r->at++) {
    const char c = *r->at;
    if (c != ' ' && c != '\n' && c != '\r' && c != '\t')
      return c;
  }
  return '\0';
}

/* The kind of the next value, by its first byte; or JSON_ERROR. */
ALWAYS_INLINE enum json_kind json_peek(struct json_reader *r)
{
  char c = json_next_byte(r);
  if (c == '"')
    return JSON_STRING;
  if ((c >= '0' && c <= '9') || c == '-')
    return JSON_NUMBER;
  if (c == '{')
    return JSON_OBJECT;
  if (c == '[')
    return JSON_ARRAY;
  if (c == 'n')
    return JSON_NULL;
  if (c == 't' || c == 'f')
    return c == 't' ? JSON_TRUE : JSON_FALSE;
  (void)json_fail(r, r->at, "expected a value");
  return JSON_ERROR;
}

/* Each reads a value of the kind that json_peek has returned. They return 0, or -1 on an error. A
 * string is valid until the next string or number is read. */
[[nodiscard]] int json_read_any_number(struct json_reader *r, struct number *out);
[[nodiscard]] int json_read_word(struct json_reader *r, enum json_kind kind);
[[nodiscard]] int json_read_mixed_string(struct json_reader *r,
                                         struct slice *out); /* with escapes, or not ASCII */

/* Adds the digits at p to the end of *value, which may wrap around. Returns where they end. */
ALWAYS_INLINE const char *json_take_digits(const char *p, const char *end, uint64_t *value)
{
  for (uint64_t digit; p < end && (digit = (unsigned char)*p - (uint64_t)'0') < 10; p++)
    *value = *value * 10 + digit;
  return p;
}

/* Reads the usual number itself: a positive integer, in an array or object, that surely fits. */
[[nodiscard]] ALWAYS_INLINE int json_read_number(struct json_reader *r, struct number *out)
{
  uint64_t value = 0;
  const char *p = json_take_digits(r->at, r->end, &value);
  if (!USUALLY(p != r->at && p != r->end && p - r->at <= 18 && *r->at != '0' &&
               (*p == ',' || *p == '}' || *p == ']')))
    return json_read_any_number(r, out);
  *out = (struct number){.integer = (int64_t)value};
  r->at = p;
  return 0;
}

ALWAYS_INLINE int json_read_string(struct json_reader *r, struct slice *out)
{
  const char *begin = r->at + 1, *p = utf8_plain_end(begin, r->end);
  if (!USUALLY(p != r->end && *p == '"'))
    return json_read_mixed_string(r, out);
  *out = (struct slice){begin, (size_t)(p - begin)};
  r->at = p + 1;
  return 0;
}

/* Goes into the array or object that comes next. Returns 0, or -1 when it is nested too deeply. */
[[nodiscard]] ALWAYS_INLINE int json_enter(struct json_reader *r)
{
  if (r->depth_left == 0)
    return json_fail(r, r->at, "nested too deeply");
  r->depth_left--;
  r->is_first = 1;
  r->at++;
  return 0;
}

/* Moves on inside an array or object, which ends with `close`. Returns 1 if more follows; 0 at the
 * end, which it consumes; or -1 on an error. */
[[nodiscard]] ALWAYS_INLINE int json_next(struct json_reader *r, char close)
{
  const char c = json_next_byte(r);
  const int is_first = r->is_first;
  r->is_first = 0;
  if (c == close) {
    r->depth_left++;
    r->at++;
    return 0;
  }
  if (is_first)
    return 1;
  if (c != ',')
    return json_fail(r, r->at,
                     close == ']' ? "expected ',' or ']' after an item"
                                  : "expected ',' or '}' after a value");
  r->at++;
  return 1;
}

/* Reads the key that json_next has announced, and its colon. Returns 1, or -1 on an error. */
[[nodiscard]] ALWAYS_INLINE int json_read_key(struct json_reader *r, struct slice *key)
{
  if (json_next_byte(r) != '"')
    return json_fail(r, r->at, "expected a key");
  r->key = r->at;
  if (json_read_string(r, key) != 0)
    return -1;
  if (json_next_byte(r) != ':')
    return json_fail(r, r->at, "expected ':' after a key");
  r->at++;
  return 1;
}

/* As json_next for an object, and reads the next key. Its value follows. */
[[nodiscard]] ALWAYS_INLINE int json_next_key(struct json_reader *r, struct slice *key)
{
  const int more = json_next(r, '}');
  return more == 1 ? json_read_key(r, key) : more;
}

/* Reads the key that json_next has announced, if it is spelled exactly as `quoted`, which includes
 * the quotes and the colon. This is a short cut in front of json_read_key. */
[[nodiscard]] ALWAYS_INLINE bool json_take_key(struct json_reader *r, struct slice quoted,
                                               struct slice *key)
{
  if ((size_t)(r->end - r->at) < quoted.length || memcmp(r->at, quoted.data, quoted.length) != 0)
    return false;
  *key = (struct slice){quoted.data + 1, quoted.length - 3};
  r->key = r->at;
  r->at += quoted.length;
  return true;
}

/* Checks and skips a whole value. Returns 0 or -1. */
[[nodiscard]] int json_skip(struct json_reader *r);

/* Returns 0 when only white space is left, or -1. */
[[nodiscard]] int json_end(struct json_reader *r);

/* The byte offset of what comes next. */
static inline size_t json_position(const struct json_reader *r)
{
  return (size_t)(r->at - r->text);
}

#endif
