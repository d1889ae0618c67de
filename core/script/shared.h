/* shared.h - the list of node ids and the topology of a large cluster, kept once for all its nodes.
 *
 * Every node gets both in a message. As Lua tables they would take a megabyte in each of 10,000
 * nodes. So the text is indexed once, and a node gets a *view*: an empty table whose metamethods
 * read from the index. Before anything writes to a view or reads it raw, it is filled, and is then
 * the table that the decoder would have made. Scripts cannot tell the difference. */
#ifndef HEARSAY_SCRIPT_SHARED_H
#define HEARSAY_SCRIPT_SHARED_H

#include "base/error.h"
#include "wire/json_index.h"

#include <lua.h>

/* The function that decodes a field of a view. It is value_decode (value.h), which is passed as a
 * pointer because it calls this module to make views. */
typedef int shared_decoder(lua_State *L, struct slice text, int flags, struct error *e);

#define SHARED_TOTAL "[\"(total)\"]"

/* A zeroed struct is empty. Each index is built from the first "node_ids" or "topology" field that
 * any node receives. */
struct shared {
  struct json_index ids, topology;
  bool is_total; /* SHARED_TOTAL stands for the topology that links all ids */
  shared_decoder *decode;
};

void shared_free(struct shared *s);

/* Sets up views in a Lua state whose state_data has `shared` set. Call it before lazy_open.
 * Raises. */
void shared_open(lua_State *L, shared_decoder *decode);

/* If the reader is at the value of a shared field, skips it, pushes a view and returns 1. Otherwise
 * returns 0. Raises on out of memory. */
int shared_push(lua_State *L, struct json_reader *r);

/* Returns whether the value at `index` is a view. */
bool shared_is_view(lua_State *L, int index);

/* Returns whether the value at `index` is a view of a list. */
bool shared_is_list(lua_State *L, int index);

/* If the value at `index` is a view, copies its contents into the table, which makes it an ordinary
 * table. Raises on out of memory. */
void shared_fill(lua_State *L, int index);

/* If the value at `index` is a view of all node ids and contains `id`, pushes the position of `id`
 * and returns 1. Otherwise returns 0. */
int shared_push_place(lua_State *L, int index, struct slice id);

/* If the value at `index` is a view of all node ids, pushes a new view of those that differ from
 * `left_out`, and returns 1. Otherwise returns 0. Raises on out of memory. */
int shared_push_copy(lua_State *L, int index, struct slice left_out);

#endif
