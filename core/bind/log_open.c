/*** The functions of hearsay.log that make, open and close logs.
 * @module hearsay.log */
#include "bind/log.h"
#include "bind/log_data.h"
#include "node/disk/gate.h"
#include "node/tasks/undo.h"

#include <string.h>

struct logs_on_disk {
  struct logs logs; /* must be first */
  struct durable disk;
};

static struct collection_size size_of(const struct collection *self)
{
  const struct logs *l = (const void *)((const char *)self - offsetof(struct logs, collection));
  struct collection_size size = {
    .kind = "log", .items = log_total(l->log), .memory_bytes = logs_bytes(l)};
  if (l->disk != nullptr) {
    size.file = bytes_slice(&l->disk->name);
    size.file_bytes = l->disk->wal.current.bytes;
  }
  return size;
}

static void sample(const struct collection *self, collection_visitor *visit, void *ctx)
{
  enum { MAX_KEYS = 64 };
  const struct logs *l = (const void *)((const char *)self - offsetof(struct logs, collection));
  struct slice keys[MAX_KEYS];
  const size_t count = log_key_count(l->log);
  if (count > MAX_KEYS)
    return;
  log_keys(l->log, keys);
  for (size_t i = 0; i < count; i++) {
    const struct log_key key = log_key(l->log, keys[i]);
    struct error text, committed = {""};
    if (key.committed >= 0)
      error_set(&committed, ", committed = %lld", (long long)key.committed);
    error_set(&text, "{count = %zu, last = %lld%s}", key.count, (long long)key.last,
              committed.text);
    visit(ctx, (struct collection_item){.key = keys[i], .text = slice_of(text.text)});
  }
}

static struct logs *push_logs(lua_State *L, size_t bytes)
{
  struct logs *l = lua_newuserdatauv(L, bytes, 0);
  *l = (struct logs){.collection = {.size = size_of, .sample = sample}};
  luaL_setmetatable(L, LOG_TYPE);
  l->log = log_new();
  if (l->log == nullptr)
    (void)luaL_error(L, "out of memory");
  if (node_of(L) != nullptr)
    collection_add(&node_of(L)->collections, &l->collection);
  return l;
}

/* Returns whether the logs are in a file that a node has opened. */
static bool has_node(const struct logs *l)
{
  return l->disk != nullptr && l->disk->node != nullptr;
}

struct wal *log_push_reader(lua_State *L)
{
  struct logs *l = push_logs(L, sizeof(struct logs_on_disk));
  l->disk = &((struct logs_on_disk *)l)->disk;
  *l->disk = (struct durable){.log = l->log};
  wal_init(&l->disk->wal, l->log, SLICE("the file"), SIZE_MAX, nullptr, nullptr);
  wal_hold(&l->disk->wal);
  return &l->disk->wal;
}

static void release(lua_State *L, struct logs *l)
{
  collection_remove(&l->collection);
  if (has_node(l))
    durable_close(l->disk);
  else if (l->disk != nullptr)
    wal_close(&l->disk->wal);
  log_free(l->log);
  l->log = nullptr;
  state_charge(L, &l->charged, 0);
}

/* Returns whether a table is this module, which a call with a colon passes. */
static bool is_module(lua_State *L, int index)
{
  const bool has_new = lua_getfield(L, index, "new") == LUA_TFUNCTION;
  lua_pop(L, 1);
  return has_new;
}

/*** Makes empty logs in memory. To store them together with your other objects, give them to
 * `durable.keep`.
 * @treturn log */
static int new_logs(lua_State *L)
{
  if (lua_type(L, 1) == LUA_TSTRING)
    bind_refuse(L, "log.new", 1, "no name, since these logs are in memory (see log.open)");
  if (lua_istable(L, 1) && !is_module(L, 1))
    bind_refuse(L, "log.new", 1, "no options, since these logs are in memory (see log.open)");
  push_logs(L, sizeof(struct logs))->undo.maker = undo_maker(node_of(L));
  return 1;
}

static struct slice check_name(lua_State *L)
{
  enum { NAME_MAX_BYTES = 200 };
  static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";
  struct slice name = bind_check_slice(L, 1);
  luaL_argcheck(L,
                name.length > 0 && name.length <= NAME_MAX_BYTES &&
                  strspn(name.data, plain) == name.length && strchr(".-", name.data[0]) == nullptr,
                1,
                "expected the name of a file: up to 200 letters, digits, '_', '.' and '-', and "
                "neither '.' nor '-' in front");
  return name;
}

/* Returns the option `gate` of log.open. */
static int check_gate_option(lua_State *L)
{
  int is_gated = 1;
  if (lua_isnoneornil(L, 2))
    return is_gated;
  if (!lua_istable(L, 2))
    bind_refuse(L, "log.open", 2, "options such as { gate = false }");
  for (lua_pushnil(L); lua_next(L, 2) != 0; lua_pop(L, 1)) { // key value
    if (lua_type(L, -2) != LUA_TSTRING || strcmp(lua_tostring(L, -2), "gate") != 0)
      bind_refuse(L, "log.open", lua_absindex(L, -2), "only the option gate");
    if (!lua_isboolean(L, -1))
      bind_refuse(L, "log.open", lua_absindex(L, -1), "true or false for gate");
    is_gated = lua_toboolean(L, -1);
  }
  return is_gated;
}

/*** Opens the logs in a file of this node, or makes the file. A simulated node has a simulated disk.
 * ./node stores the file as DIR/<node id>/<name>, with the folder from --data.
 *
 * Choose this for logs that are too large for memory. Such a file has commits of its own, so a crash
 * can keep an entry without the change of a kept object that belongs to it, and no error undoes an
 * entry. If a handler changes both, use `durable.keep(name, log.new())` instead.
 *
 * Changes are written at once, and later messages wait until they are synced: see
 * `./sim help nodes#commits-and-the-output-gate`. Changes that no message follows are synced within
 * a quarter of a second, and when the node's input ends.
 *
 * A log in an older format is converted. If a crash has torn the last write, its bytes move to
 * `<name>+cut1`, `<name>+cut2` and so on, and the node's log says so. You may delete those files.
 * If the disk has no room for either, the log opens for reading, and syncs fail until there is room.
 * If the file is deleted while it is open, the node writes it again at the next sync.
 * @tparam string name up to 200 letters, digits, '_', '.' and '-'
 * @tparam[opt] table options
 * @tparam[opt=true] boolean options.gate false lets messages leave at once. The script must then call
 *   `sync` before it acknowledges or shows a change
 * @treturn[1] log
 * @treturn[2] nil
 * @treturn[2] string the reason: there is no folder, it cannot be written, it is in use, it is
 *   damaged or cut, or it has a newer version. The file is then unchanged
 * @treturn[2] string only for a damaged file: a description of the damage, without the advice to
 *   restore or salvage the file that the reason has
 * @raise before init, and outside of a node */
static int open_logs(lua_State *L)
{
  struct error e;
  struct slice name = check_name(L);
  const int is_gated = check_gate_option(L);
  struct node *n = node_of(L);
  if (n == nullptr)
    return luaL_error(L, "log.open: there is no node here, and so no folder for its files");
  if (n->id.length == 0)
    return luaL_error(L, "log.open: before init a node has no files; open logs in node.on_init or "
                         "in a handler");
  n->has_opened_log = 1;
  struct logs *l = push_logs(L, sizeof(struct logs_on_disk));
  l->disk = &((struct logs_on_disk *)l)->disk;
  if (durable_open(l->disk, n, l->log, name, &e) != 0) {
    const size_t damage_length = l->disk->found.damage_length;
    release(L, l); /* the collector does not know how large the index has become */
    const int count = bind_push_result(L, -1, &e);
    if (damage_length == 0)
      return count;
    lua_pushlstring(L, e.text, damage_length);
    return count + 1;
  }
  if (is_gated)
    gate_add_log(l->disk);
  logs_charge(L, l);
  return 1;
}

/* Closes the logs, if they are open. Returns as gate_close_log. */
static int close_if_open(lua_State *L, struct error *e)
{
  struct logs *l = bind_check_self(L, LOG_TYPE);
  if (l->log == nullptr)
    return 0;
  const int result = has_node(l) ? gate_close_log(l->disk, e) : 0;
  release(L, l);
  return result;
}

/*** Closes the file. The logs cannot be used afterwards. A variable with the attribute `<close>`
 * does this too. It first syncs the changes that the output gate would wait for, and that blocks the
 * node. With `gate = false` it does not sync.
 * @raise if that sync fails */
static int close_logs(lua_State *L)
{
  struct error e;
  const struct logs *l = bind_check_self(L, LOG_TYPE);
  if (l->undo.is_kept)
    return luaL_error(L, "log:close: a log of durable.keep stays open");
  return close_if_open(L, &e) == 0 ? 0 : luaL_error(L, "log:close: %s", e.text);
}

/* __close, which also gets an error. */
static int leave_scope(lua_State *L)
{
  lua_settop(L, 1);
  return close_logs(L);
}

static int collect(lua_State *L)
{
  struct error e;
  if (close_if_open(L, &e) != 0)
    node_logf(node_of(L), "hearsay: warning an unused log has lost changes: %s", e.text);
  return 0;
}

int bind_abandon_log(lua_State *L)
{
  struct logs *l = logs_check(L);
  if (l->disk != nullptr)
    wal_abandon(&l->disk->wal);
  return close_logs(L);
}

int bind_log(lua_State *L)
{
  static const luaL_Reg methods[] = {{"close", close_logs}, {nullptr, nullptr}};
  static const luaL_Reg meta[] = {{"__gc", collect}, {"__close", leave_scope}, {nullptr, nullptr}};
  static const luaL_Reg functions[] = {{"new", new_logs}, {"open", open_logs}, {nullptr, nullptr}};
  bind_new_type(L, LOG_TYPE, meta, methods);
  bind_extend_type(L, LOG_TYPE, log_meta, log_methods);
  bind_extend_type(L, LOG_TYPE, nullptr, log_keep_methods);
  bind_restrict_type(L, LOG_TYPE);
  luaL_newlib(L, functions);
  return 1;
}
