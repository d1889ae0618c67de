#include "sim/supervisor/main/orders.h"

#include "sim/supervisor/net/segment.h"
#include "sim/supervisor/tracee/node.h"
#include "wire/json_read.h"

#include <stdlib.h>

static const char *const names[ORDER_FIELDS] = {"src",    "type",  "node_id",     "node_ids",
                                                "folder", "files", "environment", "programs",
                                                "link",   "disk",  "mode",        "path"};

static void add_string(struct strings *l, struct slice text)
{
  l->items = node_need(reallocarray(l->items, l->count + 2, sizeof *l->items));
  l->lengths = node_need(reallocarray(l->lengths, l->count + 1, sizeof *l->lengths));
  l->items[l->count] = node_need(calloc(1, text.length + 1));
  memcpy(l->items[l->count], text.data, text.length);
  l->lengths[l->count++] = text.length;
  l->items[l->count] = nullptr;
}

static void read_string(struct order *o, struct json_reader *r, enum order_field field)
{
  struct slice text;
  if (json_peek(r) != JSON_STRING)
    (void)json_skip(r);
  else if (json_read_string(r, &text) == 0)
    add_string(&o->fields[field], field >= ORDER_FOLDER ? segment_unescape(text) : text);
}

static void read_field(struct order *o, struct json_reader *r, struct slice key)
{
  struct number n;
  enum order_field field = 0;
  while (field < ORDER_FIELDS && !slice_equal(key, slice_of(names[field])))
    field++;
  if (slice_equal(key, SLICE("msg_id")) && json_peek(r) == JSON_NUMBER)
    o->msg_id = json_read_number(r, &n) == 0 ? n.integer : 0;
  else if (field == ORDER_FIELDS)
    (void)json_skip(r);
  else if (json_peek(r) != JSON_ARRAY)
    read_string(o, r, field);
  else if (json_enter(r) == 0)
    while (r->error == nullptr && json_next(r, ']') == 1)
      read_string(o, r, field);
}

int order_read(struct order *o, struct slice line)
{
  static struct bytes scratch;
  struct json_reader r;
  for (struct strings *l = o->fields; l < o->fields + ORDER_FIELDS; l++)
    while (l->count > 0)
      free(l->items[--l->count]);
  json_reader_init(&r, line, JSON_MAX_DEPTH, &scratch);
  if (json_peek(&r) != JSON_OBJECT || json_enter(&r) != 0)
    return -1;
  for (struct slice key; r.error == nullptr && json_next_key(&r, &key) == 1;)
    if (!slice_equal(key, SLICE("body")))
      read_field(o, &r, key);
    else if (json_peek(&r) == JSON_OBJECT && json_enter(&r) == 0)
      while (r.error == nullptr && json_next_key(&r, &key) == 1)
        read_field(o, &r, key);
  return r.error == nullptr ? 0 : -1;
}

const char *order_text(const struct order *o, enum order_field field)
{
  return o->fields[field].count > 0 ? o->fields[field].items[0] : "";
}

bool order_is_init(const struct order *o)
{
  for (enum order_field field = 0; field <= ORDER_PROGRAMS; field++)
    if (o->fields[field].count == 0)
      return false;
  return strcmp(order_text(o, ORDER_TYPE), "init") == 0;
}
