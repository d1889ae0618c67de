#include "sim/network/shape.h"

#include "base/hash.h"

enum { BODY_DEPTH = 2, OPAQUE_BYTES = 16, PATTERN_BYTES = 3 };

/* Accumulates the shape of a body, field by field. The hashes of the fields are added up, so that
 * their order does not matter. */
struct fields {
  uint64_t hash;
  uint64_t payloads;
  struct slice type, kind;
};

/* Returns the offset of the closing quote of the string that begins at `at`. */
static size_t string_end(struct slice line, size_t at)
{
  for (at++; at < line.length && line.data[at] != '"'; at++)
    at += line.data[at] == '\\';
  return at < line.length ? at : line.length;
}

static size_t skip_spaces(struct slice line, size_t at)
{
  while (at < line.length && (unsigned char)line.data[at] <= ' ')
    at++;
  return at;
}

/* Returns a size class that grows by one whenever the length grows by 25%, so that payloads of
 * similar sizes have the same shape. */
static uint64_t size_class(size_t length)
{
  uint64_t steps = 0;
  for (size_t limit = OPAQUE_BYTES; limit < length; limit += limit / 4)
    steps++;
  return steps;
}

static void add_string(struct fields *f, struct slice name, struct slice text)
{
  const uint64_t hash = hash_bytes(name.data, name.length, 0);
  const bool is_type = slice_equal(name, SLICE("type"));
  if (is_type || slice_equal(name, SLICE("kind"))) {
    *(is_type ? &f->type : &f->kind) = text;
    f->hash += hash_bytes(text.data - 1, text.length + 1, hash);
    return;
  }
  f->hash += hash;
  if (text.length >= OPAQUE_BYTES && memchr(text.data, ' ', text.length) == nullptr)
    f->payloads += hash_bytes(text.data, PATTERN_BYTES, hash + size_class(text.length));
}

/* Adds a field whose value begins at `at`. */
static void add_field(struct fields *f, struct slice line, struct slice name, size_t at)
{
  const size_t next = skip_spaces(line, at + 1);
  if (next < line.length && line.data[at] == '"') {
    add_string(f, name, (struct slice){line.data + at + 1, string_end(line, at) - at - 1});
    return;
  }
  const uint64_t hash = hash_bytes(name.data, name.length, 0);
  const bool is_set = next < line.length &&
                      (line.data[at] == 't' || (line.data[at] == '[' && line.data[next] != ']'));
  f->hash += is_set ? hash_u64(hash) : hash;
}

struct shape shape_of(struct slice line)
{
  struct fields f = {};
  int depth = 0;
  for (size_t at = 0; at < line.length; at++) {
    const char c = line.data[at];
    depth += (c == '{' || c == '[') - (c == '}' || c == ']');
    if (c != '"')
      continue;
    const size_t start = at + 1;
    at = string_end(line, at);
    const size_t next = skip_spaces(line, at + 1);
    if (depth == BODY_DEPTH && next < line.length && line.data[next] == ':')
      add_field(&f, line, (struct slice){line.data + start, at - start},
                skip_spaces(line, next + 1));
  }
  if (f.kind.length > 0)
    return (struct shape){f.hash, f.kind};
  return (struct shape){f.hash + f.payloads, f.type};
}
