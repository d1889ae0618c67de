#include "wire/envelope.h"

#include "wire/json_read.h"
#include "wire/json_write.h"

enum field { SRC, DEST, BODY, ID, FIELDS };

static const struct {
  const char *name;
  enum json_kind kind;
  const char *wrong;
} fields[FIELDS] = {
  {"src", JSON_STRING, "\"src\" is not a string"},
  {"dest", JSON_STRING, "\"dest\" is not a string"},
  {"body", JSON_OBJECT, "\"body\" is not an object"},
  {"id", JSON_NUMBER, "\"id\" is not an integer"},
};

/* Copies a string, since the reader reuses its scratch. `names` is large enough, and never
 * moves. */
static int keep_string(struct envelope *e, struct json_reader *r, struct slice *out)
{
  struct slice s;
  if (json_read_string(r, &s) != 0)
    return -1;
  *out = (struct slice){e->names.data + e->names.length, s.length};
  return bytes_append_slice(&e->names, s);
}

static int read_body(struct envelope *e, struct json_reader *r)
{
  struct slice key = {};
  struct number n;
  int more = json_enter(r) == 0 ? json_next_key(r, &key) : -1;
  for (; more == 1; more = json_next_key(r, &key)) {
    const int is_msg_id = slice_equal(key, SLICE("msg_id"));
    const int is_wanted = is_msg_id || slice_equal(key, SLICE("in_reply_to"));
    if (!is_wanted || json_peek(r) != JSON_NUMBER) {
      if (json_skip(r) != 0)
        return -1;
      continue;
    }
    if (json_read_number(r, &n) != 0)
      return -1;
    if (is_msg_id) {
      e->has_msg_id = !n.is_double && !n.is_wide;
      e->msg_id = n.integer;
    } else {
      e->is_reply = !n.is_double && !n.is_wide;
      e->in_reply_to = n.integer;
    }
  }
  return more;
}

/* Returns 0, or -1 on a syntax error. Skips a value of the wrong type, and sets `why`. */
static int read_field(struct envelope *e, struct json_reader *r, struct slice key,
                      struct error *why)
{
  struct number n = {.is_double = 0};
  int field = 0, is_right = 0;
  while (field < FIELDS && !slice_equal(key, slice_of(fields[field].name)))
    field++;
  if (field == FIELDS) {
    error_set(why, "it has the field \"%.*s\" beside src, dest and body", (int)key.length,
              key.data);
    return json_skip(r);
  }
  enum json_kind kind = json_peek(r);
  size_t begin = json_position(r);
  if (kind == fields[field].kind) {
    int result = field == ID     ? json_read_number(r, &n)
                 : field == BODY ? read_body(e, r)
                                 : keep_string(e, r, field == SRC ? &e->src : &e->dest);
    if (result != 0)
      return -1;
    if (field == BODY)
      e->body = (struct slice){r->text + begin, json_position(r) - begin};
    if (field == ID) {
      e->has_id = !n.is_double && !n.is_wide;
      e->id = n.integer;
    }
    is_right = !n.is_double;
  } else if (json_skip(r) != 0) {
    return -1;
  }
  if (!is_right && !(field == BODY && kind == JSON_NULL))
    error_set(why, "%s", fields[field].wrong);
  return 0;
}

/* Like Maelstrom, reads the first value and ignores the rest of the line. */
int envelope_read(struct envelope *e, struct slice line, struct error *why)
{
  struct bytes scratch = {};
  struct json_reader r;
  struct slice key;
  int more = -1;
  *e = (struct envelope){.body = SLICE("{}"), .names = e->names};
  e->names.length = 0;
  why->text[0] = '\0';
  json_reader_init(&r, line, JSON_WIDE_DEPTH, &scratch);
  r.takes_wide = 1;
  enum json_kind kind = json_peek(&r);
  if (kind == JSON_OBJECT && bytes_reserve(&e->names, line.length) == 0 && json_enter(&r) == 0)
    while ((more = json_next_key(&r, &key)) == 1 && read_field(e, &r, key, why) == 0) {
    }
  if (r.error != nullptr)
    error_set(why, "it is not JSON: byte %zu: %s", r.error_position, r.error);
  else if (more != 0)
    error_set(why, kind == JSON_OBJECT ? "out of memory" : "it is not a JSON object");
  else if (why->text[0] == '\0' && (e->src.length == 0 || e->dest.length == 0))
    error_set(why, "it has no \"%s\"", e->src.length == 0 ? "src" : "dest");
  bytes_free(&scratch);
  return why->text[0] == '\0' ? 0 : -1;
}

/* The place of the quote that ends the string at `at`, or the length of the line. */
static size_t string_end(struct slice line, size_t at)
{
  for (at++; at < line.length && line.data[at] != '"'; at++)
    at += line.data[at] == '\\';
  return at < line.length ? at : line.length;
}

/* Takes the value at the start of `rest`, if the envelope still lacks the field `key`. */
static void salvage_field(struct envelope *e, struct slice key, int is_in_body, struct slice rest)
{
  struct bytes scratch = {};
  struct json_reader r;
  struct number n;
  json_reader_init(&r, rest, 0, &scratch);
  const enum json_kind kind = json_peek(&r);
  if (!is_in_body && kind == JSON_STRING) {
    if (e->src.data == nullptr && slice_equal(key, SLICE("src")))
      (void)keep_string(e, &r, &e->src);
    else if (e->dest.data == nullptr && slice_equal(key, SLICE("dest")))
      (void)keep_string(e, &r, &e->dest);
  } else if (is_in_body && kind == JSON_NUMBER && !e->has_msg_id &&
             slice_equal(key, SLICE("msg_id")) && json_read_number(&r, &n) == 0) {
    e->has_msg_id = !n.is_double && r.at < r.end; /* a line may be cut inside the number */
    e->msg_id = n.integer;
  }
  bytes_free(&scratch);
}

/* Follows only quotes, brackets and colons, so no value can stop it. */
void envelope_salvage(struct envelope *e, struct slice line)
{
  struct slice key = SLICE("");
  size_t depth = 0;
  int is_body = 0;
  if (line.length == 0 || line.data[0] != '{' || e->names.capacity < line.length)
    return;
  for (size_t at = 0; at < line.length; at++) {
    const char c = line.data[at];
    if (c == '"') {
      const size_t end = string_end(line, at);
      key = (struct slice){line.data + at + 1, end - at - 1};
      at = end;
    } else if (c == '{' || c == '[') {
      depth++;
    } else if ((c == '}' || c == ']') && --depth == 0) {
      return;
    } else if (c == ':' && (depth == 1 || (depth == 2 && is_body))) {
      is_body = depth == 2 || slice_equal(key, SLICE("body"));
      salvage_field(e, key, depth == 2, (struct slice){line.data + at + 1, line.length - at - 1});
    }
  }
}

void envelope_free(struct envelope *e)
{
  bytes_free(&e->names);
}

int envelope_write(struct bytes *out, struct slice src, struct slice dest, struct slice body)
{
  const size_t before = out->length;
  int result = bytes_append_slice(out, SLICE("{\"src\":"));
  if (result == 0)
    result = json_write_string(out, src);
  if (result == 0)
    result = bytes_append_slice(out, SLICE(",\"dest\":"));
  if (result == 0)
    result = json_write_string(out, dest);
  if (result == 0 && (bytes_append_slice(out, SLICE(",\"body\":")) != 0 ||
                      bytes_append_slice(out, body) != 0 || bytes_append(out, "}\n", 2) != 0))
    result = -1;
  if (result != 0)
    out->length = before;
  return result;
}
