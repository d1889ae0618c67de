#include "sim/supervisor/net/segment.h"

#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/tracee/node.h"
#include "wire/json_read.h"
#include "wire/json_write.h"

#include <stdlib.h>

enum { OVERHEAD_BYTES = 768 }; /* about what Linux counts for a packet */

static const char *const kinds[SEGMENT_KINDS] = {"tcp_syn",   "tcp_accept", "tcp_data",
                                                 "tcp_fin",   "tcp_ack",    "tcp_probe",
                                                 "tcp_reset", "udp",        "udp_refused"};

#define FIELD(name) {#name, offsetof(struct segment, name)}
static const struct field {
  const char *name;
  size_t offset;
} fields[] = {FIELD(port),    FIELD(from), FIELD(is_reply),   FIELD(src_id),
              FIELD(dest_id), FIELD(seq),  FIELD(ack),        FIELD(limit),
              FIELD(tos),     FIELD(ttl),  FIELD(wants_quote)};

/* --- queues ------------------------------------------------------------- */

void segment_push(struct segment_queue *q, const struct segment *g)
{
  struct queued_segment *copy = node_need(malloc(sizeof *copy + g->data.length));
  *copy = (struct queued_segment){.segment = *g};
  if (g->data.length > 0)
    memcpy(copy->data, g->data.data, g->data.length);
  copy->segment.data.data = copy->data;
  *(q->first == nullptr ? &q->first : &q->last->next) = copy;
  q->last = copy;
  q->bytes += g->data.length + OVERHEAD_BYTES;
}

struct queued_segment *segment_pop(struct segment_queue *q)
{
  struct queued_segment *first = q->first;
  if (first != nullptr) {
    q->first = first->next;
    q->bytes -= first->segment.data.length + OVERHEAD_BYTES;
  }
  return first;
}

void segment_clear(struct segment_queue *q)
{
  while (q->first != nullptr)
    free(segment_pop(q));
}

struct segment_queue *segment_looped(void)
{
  static struct segment_queue looped;
  return &looped;
}

/* --- writing ------------------------------------------------------------ */

static void put(const char *text)
{
  const struct slice s = slice_of(text);
  memcpy(node_extend(&node.segments, s.length), s.data, s.length);
}

static void need(int result)
{
  if (result != 0)
    (void)node_need(nullptr);
}

static void put_data(struct slice data)
{
  static const char digits[] = "0123456789ABCDEF";
  char *const start = node_extend(&node.segments, 3 * data.length), *p = start;
  for (size_t i = 0; i < data.length; i++) {
    const unsigned char c = (unsigned char)data.data[i];
    if (c == '\r' || c == '\n' || c == '"' || c == '\\') {
      *p++ = '\\';
      *p++ = (char)(c == '\r' ? 'r' : c == '\n' ? 'n' : c);
    } else if (c < ' ' || c > '~' || c == '%') {
      *p++ = '%';
      *p++ = digits[c >> 4];
      *p++ = digits[c & 15];
    } else {
      *p++ = (char)c;
    }
  }
  node.segments.length -= 3 * data.length - (size_t)(p - start);
}

void segment_begin_message(const char *dest, const char *type)
{
  struct bytes *out = &node.segments;
  put("{\"src\":");
  need(json_write_string(out, slice_of(hosts_name_of(hosts_own_address()))));
  put(",\"dest\":");
  need(json_write_string(out, slice_of(dest)));
  put(",\"body\":{\"type\":");
  need(json_write_string(out, slice_of(type)));
}

void segment_send(const struct segment *g)
{
  if (hosts_is_own(g->dest_ip)) {
    segment_push(segment_looped(), g);
    return;
  }
  segment_begin_message(hosts_name_of(g->dest_ip), kinds[g->kind]);
  for (const struct field *f = fields; f < fields + COUNT(fields); f++) {
    int64_t value;
    memcpy(&value, (const char *)g + f->offset, sizeof value);
    if (value == 0)
      continue;
    put(",\"");
    put(f->name);
    put("\":");
    need(json_write_int(&node.segments, value));
  }
  if (g->data.length > 0) {
    put(",\"data\":\"");
    put_data(g->data);
    put("\"");
  }
  put("}}\n");
}

/* --- reading ------------------------------------------------------------ */

static int value_of_digit(char digit)
{
  return digit <= '9' ? digit - '0' : digit - 'A' + 10;
}

struct slice segment_unescape(struct slice text)
{
  static struct bytes data;
  data.length = 0;
  char *p = node_extend(&data, text.length);
  for (size_t i = 0; i < text.length; i++) {
    if (text.data[i] != '%' || i + 2 >= text.length) {
      *p++ = text.data[i];
      continue;
    }
    *p++ = (char)(16 * value_of_digit(text.data[i + 1]) + value_of_digit(text.data[i + 2]));
    i += 2;
  }
  return (struct slice){data.data, (size_t)(p - data.data)};
}

static enum segment_kind kind_of(struct slice type)
{
  enum segment_kind kind = 0;
  while (kind < SEGMENT_KINDS && !slice_equal(type, slice_of(kinds[kind])))
    kind++;
  return kind;
}

static const struct field *find_field(struct slice name)
{
  for (const struct field *f = fields; f < fields + COUNT(fields); f++)
    if (slice_equal(name, slice_of(f->name)))
      return f;
  return nullptr;
}

static void read_body(struct json_reader *r, struct segment *g)
{
  for (struct slice key, text; json_next_key(r, &key) == 1;) {
    const struct field *f = find_field(key);
    const bool is_type = slice_equal(key, SLICE("type")), is_data = slice_equal(key, SLICE("data"));
    struct number n;
    if (f != nullptr && json_peek(r) == JSON_NUMBER) {
      if (json_read_number(r, &n) == 0 && !n.is_double)
        memcpy((char *)g + f->offset, &n.integer, sizeof n.integer);
    } else if ((is_type || is_data) && json_peek(r) == JSON_STRING) {
      if (json_read_string(r, &text) != 0)
        return;
      if (is_type)
        g->kind = kind_of(text);
      else
        g->data = segment_unescape(text);
    } else if (json_skip(r) != 0) {
      return;
    }
  }
}

int segment_read(struct slice line, struct segment *g)
{
  static struct bytes scratch;
  struct json_reader r;
  *g = (struct segment){.kind = SEGMENT_KINDS, .dest_ip = hosts_own_address()};
  json_reader_init(&r, line, JSON_MAX_DEPTH, &scratch);
  if (json_peek(&r) != JSON_OBJECT || json_enter(&r) != 0)
    return -1;
  for (struct slice key, name; r.error == nullptr && json_next_key(&r, &key) == 1;)
    if (slice_equal(key, SLICE("body")) && json_peek(&r) == JSON_OBJECT && json_enter(&r) == 0)
      read_body(&r, g);
    else if (slice_equal(key, SLICE("src")) && json_peek(&r) == JSON_STRING)
      g->src_ip = json_read_string(&r, &name) == 0 ? hosts_address_of(name) : 0;
    else
      (void)json_skip(&r);
  return r.error == nullptr && g->kind != SEGMENT_KINDS && g->src_ip != 0 ? 0 : -1;
}
