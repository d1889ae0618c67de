/* The scanner is a recursive descent parser. JSON_WIDE_DEPTH limits its depth. */
#include "sim/observers/numbers.h"

#include "base/hash.h"
#include "wire/json_read.h"
#include "wire/number.h"

enum { SEVERAL = 1, TUPLE_ITEMS = 8 };

/* A field's path, such as entries[].value, is hashed step by step. A step is the hash of a key, a
 * position in a tuple, or one of these constants. */
enum { ANY_ITEM = TUPLE_ITEMS + 1, ANY_KEY, KEY_ITSELF };

static int scan_value(struct numbers *n, struct json_reader *r, uint64_t path, bool is_item);

static uint64_t step(uint64_t path, uint64_t by, bool is_several)
{
  return hash_u64(path ^ by << 1) << 1 | (path & SEVERAL) | (is_several ? SEVERAL : 0);
}

static int add(struct numbers *n, int64_t integer, uint64_t path)
{
  const struct number_found found = {integer, path};
  return bytes_append(&n->found, &found, sizeof found);
}

static bool has_digit(struct slice key)
{
  for (size_t i = 0; i < key.length; i++)
    if (key.data[i] >= '0' && key.data[i] <= '9')
      return true;
  return false;
}

static int scan_field(struct numbers *n, struct json_reader *r, uint64_t path, struct slice key)
{
  int64_t integer;
  if (!has_digit(key))
    return scan_value(n, r, step(path, hash_bytes(key.data, key.length, 0), false), false);
  if (number_is_int(key, &integer) && add(n, integer, step(path, KEY_ITSELF, true)) != 0)
    return -1;
  return scan_value(n, r, step(path, ANY_KEY, true), false);
}

static int scan_array(struct numbers *n, struct json_reader *r, uint64_t path, bool is_tuple)
{
  const uint64_t any = step(path, ANY_ITEM, true);
  int more = json_enter(r) == 0 ? json_next(r, ']') : -1;
  for (uint64_t i = 0; more == 1; more = json_next(r, ']'), i++)
    if (scan_value(n, r, is_tuple && i < TUPLE_ITEMS ? step(path, i + 1, true) : any, true) != 0)
      return -1;
  return more;
}

static int scan_object(struct numbers *n, struct json_reader *r, uint64_t path)
{
  struct slice key = {};
  int more = json_enter(r) == 0 ? json_next_key(r, &key) : -1;
  for (; more == 1; more = json_next_key(r, &key))
    if (scan_field(n, r, path, key) != 0)
      return -1;
  return more;
}

static int scan_value(struct numbers *n, struct json_reader *r, uint64_t path, bool is_item)
{
  const double exact = 1e15; /* some languages write the integer 5 as 5.0 */
  struct number number;
  switch (json_peek(r)) {
  case JSON_ARRAY:
    return scan_array(n, r, path, is_item);
  case JSON_OBJECT:
    return scan_object(n, r, path);
  case JSON_NUMBER:
    if (json_read_number(r, &number) != 0)
      return -1;
    if (number.is_wide)
      return add(n, -1, path);
    if (!number.is_double)
      return add(n, number.integer, path);
    if (number.real >= 0 && number.real < exact && (double)(int64_t)number.real == number.real)
      return add(n, (int64_t)number.real, path);
    return add(n, -1, path); /* -1 can never be a client's value */
  default:
    return json_skip(r);
  }
}

uint64_t numbers_type(struct slice type)
{
  return hash_bytes(type.data, type.length, 1);
}

static int scan_body(struct numbers *n, struct json_reader *r)
{
  struct slice key = {}, type = {};
  int more = json_enter(r) == 0 ? json_next_key(r, &key) : -1;
  for (; more == 1; more = json_next_key(r, &key)) {
    int result;
    if (slice_equal(key, SLICE("msg_id"))) {
      result = json_skip(r);
    } else if (slice_equal(key, SLICE("in_reply_to"))) {
      n->is_reply |= json_peek(r) == JSON_NUMBER;
      result = json_skip(r);
    } else if (slice_equal(key, SLICE("type")) && json_peek(r) == JSON_STRING) {
      result = json_read_string(r, &type);
      n->type = result == 0 ? numbers_type(type) : 0;
    } else {
      result = scan_field(n, r, 0, key);
    }
    if (result != 0)
      return -1;
  }
  return more;
}

/* Enters the object that the reader is about to read, and stops at the first field that has this
 * name and a value of this kind. Returns whether there is such a field. */
static inline int find_field(struct json_reader *r, struct slice name, enum json_kind kind)
{
  struct slice key = {};
  if (json_enter(r) != 0)
    return 0;
  while (json_next_key(r, &key) == 1) {
    if (slice_equal(key, name) && json_peek(r) == kind)
      return 1;
    if (json_skip(r) != 0)
      return 0;
  }
  return 0;
}

/* A fast path that finds the body without parsing `src` and `dest`. Returns the line from its body
 * on, if the body is the first nested object and has no space before it, as is usual. Otherwise the
 * result is empty. */
static struct slice usual_body(struct slice line)
{
  const struct slice key = SLICE("\"body\":");
  const char *body = line.length > 1 ? memchr(line.data + 1, '{', line.length - 1) : nullptr;
  if (body == nullptr || (size_t)(body - line.data) <= key.length)
    return (struct slice){};
  const char *name = body - key.length;
  if ((name[-1] != ',' && name[-1] != '{') || memcmp(name, key.data, key.length) != 0)
    return (struct slice){};
  return (struct slice){body, line.length - (size_t)(body - line.data)};
}

/* Begins to read a line, and stops at its body. Returns whether it has a body. */
static int find_body(struct json_reader *r, struct slice line, struct bytes *scratch)
{
  const struct slice body = usual_body(line);
  const bool is_found = body.length > 0;
  json_reader_init(r, is_found ? body : line, JSON_WIDE_DEPTH + !is_found, scratch);
  r->takes_wide = 1;
  return is_found || (json_peek(r) == JSON_OBJECT && find_field(r, SLICE("body"), JSON_OBJECT));
}

int numbers_scan(struct numbers *n, struct slice line)
{
  struct json_reader r;
  n->found.length = 0;
  n->type = 0;
  n->is_reply = false;
  return find_body(&r, line, &n->scratch) ? scan_body(n, &r) : -1;
}

struct slice numbers_type_name(struct slice line, struct bytes *scratch)
{
  struct json_reader r;
  struct slice name;
  if (find_body(&r, line, scratch) && find_field(&r, SLICE("type"), JSON_STRING) &&
      json_read_string(&r, &name) == 0)
    return name;
  return SLICE("");
}

void numbers_free(struct numbers *n)
{
  bytes_free(&n->found);
  bytes_free(&n->scratch);
}
