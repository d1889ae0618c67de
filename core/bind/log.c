/*** Append-only logs, one for each key, with committed offsets. Offsets may have gaps. Logs are in
 * memory, or in a file of the node.
 *
 *     local log = require "hearsay.log"
 *     local node = require "hearsay"
 *
 *     local logs = log.new()
 *
 *     node.on("append", { key = "string", value = "any" }, function(msg)
 *       local offset = logs:append(msg.body.key, msg.body.value)
 *       return { type = "append_ok", entries = logs:read(msg.body.key, offset) }
 *     end)
 *
 * Entries are stored as JSON text, so reading them into a message only copies bytes. `#logs` is the
 * number of entries of all keys. Cost: append is O(1). In memory an entry takes its text and 17
 * bytes. In a file it takes 24 bytes of memory, and reads go to the file without yielding.
 * @module hearsay.log */
#include "bind/log.h"

#include "bind/log_data.h"
#include "node/disk/gate.h"
#include "node/disk/reserve.h"
#include "node/intake.h"
#include "node/tasks/undo.h"
#include "script/frames.h"
#include "script/lazy.h"
#include "wire/number.h"
#include "wire/utf8.h"

#include <string.h>

/* --- arguments ------------------------------------------------------------- */

struct durable *bind_check_disk(lua_State *L, int argument)
{
  const struct logs *l = luaL_checkudata(L, argument, LOG_TYPE);
  luaL_argcheck(L, l->log != nullptr && l->disk != nullptr, argument,
                "expected an open log on disk");
  return l->disk;
}

/* Returns the key at index 2. */
static struct slice check_key(lua_State *L)
{
  (void)logs_check(L);
  return bind_check_slice(L, 2);
}

/* Raises unless the key at index 2 is UTF-8, since no reply could name it. Only changes check
 * this, so the entries that an earlier release has stored under such a key can be read. */
static void check_new_key(lua_State *L, struct slice key)
{
  const char *const end = key.data + key.length;
  for (const char *at = utf8_plain_end(key.data, end); at < end;) {
    const size_t length = (unsigned char)*at < 0x80 ? 1 : utf8_sequence(at, end);
    luaL_argcheck(L, length > 0, 2, "expected a key in UTF-8, got other bytes");
    at += length;
  }
}

static int64_t check_offset(lua_State *L, int argument)
{
  lua_Integer offset = lua_tointeger(L, argument);
  luaL_argcheck(L, lua_isinteger(L, argument) && offset >= 0 && offset <= LOG_OFFSET_MAX, argument,
                "expected an offset: an integer from 0 to 2^63 - 2");
  return offset;
}

/* An optional whole number, such as 1000 or 1e3. */
static int64_t check_limit(lua_State *L, int argument, int64_t otherwise, const char *expected)
{
  if (lua_isnoneornil(L, argument))
    return otherwise;
  int is_whole = 0;
  lua_Integer limit = lua_tointegerx(L, argument, &is_whole);
  luaL_argcheck(L, is_whole && lua_type(L, argument) == LUA_TNUMBER, argument, expected);
  return limit;
}

/* Returns the canonical text of a value. It is in `digits` for an integer, else on the stack. */
static struct slice check_value(lua_State *L, int argument, char digits[NUMBER_INT_MAX])
{
  struct error e;
  struct logs *l = lua_touserdata(L, 1);
  /* The library's stores check for themselves. */
  const bool is_scripts = l->disk == nullptr || l->disk->is_gated;
  logs_charge(L, l); /* raises before it grows past the limit */
  if (is_scripts)
    intake_check(L, argument);
  luaL_checkany(L, argument);
  if (lua_isinteger(L, argument))
    return (struct slice){digits, number_write_int(digits, lua_tointeger(L, argument))};
  if (value_push_text(L, argument, VALUE_SORTED_KEYS, &e) != 0)
    luaL_argerror(L, argument, lua_pushfstring(L, "cannot be in a log: %s", e.text));
  const struct slice text = bind_check_slice(L, -1);
  if (is_scripts)
    bind_check_intake(L, "check_entry", argument, text);
  return text;
}

/* --- changes ----------------------------------------------------------------- */

/* Returns the result of a method's call of the logs. Raises if memory or the file has failed. */
static int64_t changed(lua_State *L, int64_t result)
{
  if (USUALLY(result >= 0))
    return result;
  const struct logs *l = lua_touserdata(L, 1);
  if (result == LOG_TOO_LARGE)
    return luaL_error(L, "these entries take %s; read fewer at a time",
                      state_data(L)->memory_error);
  if (result == LOG_UNREADABLE) {
    const struct wal *w = &l->disk->wal;
    struct error e;
    error_set(&e, "%.*s: %s", (int)w->name.length, w->name.data, w->unreadable.text);
    return luaL_error(L, "%s", e.text);
  }
  return result == LOG_NO_MEMORY ? luaL_error(L, "out of memory") : result;
}

/* Whether the script itself has called the method. Only a simulated node looks. */
static bool is_scripts_call(lua_State *L)
{
  if (!node_is_checked(node_of(L)))
    return false;
  const lua_Debug caller = frames_line(L);
  return frames_is_scripts(&caller);
}

/* Call this right before a change of the key at index 2. `offset` is that of a new entry, or -1.
 * Raises. */
static void note_change(lua_State *L, int64_t offset)
{
  struct logs *l = lua_touserdata(L, 1);
  if (l->disk != nullptr && (l->disk->is_gated || is_scripts_call(L)))
    node_of(L)->undo.step.has_log_change = true;
  if (l->disk != nullptr && !l->disk->is_gated) /* usually the library's own file */
    task_note_effect(node_of(L));
  else if (undo_note_object(L, &l->undo, 1))
    log_begin(logs_check_open(L));
  if (l->watcher == 0)
    return;
  gate_store_change(node_of(L));
  lua_rawgeti(L, LUA_REGISTRYINDEX, l->watcher);
  lua_pushvalue(L, 2);
  if (offset >= 0)
    lua_pushinteger(L, offset);
  lua_call(L, offset >= 0 ? 2 : 1, 0);
}

/* Finds entries of open logs. Their text is valid until the next call of Lua. Raises. */
static struct entries_range find(lua_State *L, struct slice key, struct log_query query)
{
  struct entries_range range;
  (void)changed(L, log_read(logs_check_open(L), key, query, value_scratch(L), &range));
  return range;
}

/*** Adds a value at the end of a log: at offset 0, or one above the highest offset.
 * @tparam string key
 * @param value any JSON value
 * @treturn[1] integer the offset
 * @treturn[2] nil
 * @treturn[2] string the reason: there is no higher offset
 * @raise if the key is not UTF-8, or the value cannot be encoded as JSON. A client's request gets
 *   error 12 for a value that is nested too deeply to be read back, and 11 if the memory is full */
static int append(lua_State *L)
{
  char digits[NUMBER_INT_MAX];
  const struct logs *l = logs_check(L);
  struct slice key = bind_check_slice(L, 2);
  check_new_key(L, key);
  struct slice value = check_value(L, 3, digits);
  note_change(L, l->watcher != 0 ? log_key(logs_check_open(L), key).last + 1 : -1);
  int64_t offset = changed(L, log_append(logs_check_open(L), key, value));
  if (offset == LOG_FULL) {
    lua_pushnil(L);
    lua_pushfstring(L, "no offset is left in the log of %s", key.data);
    return 2;
  }
  lua_pushinteger(L, offset);
  return 1;
}

/*** Puts a value at a given offset. Offsets may come in any order.
 * @tparam string key
 * @tparam integer offset from 0
 * @param value any JSON value
 * @treturn[1] boolean true if it is new, false if the same value was there
 * @treturn[2] nil
 * @treturn[2] string the reason: the offset has another value
 * @raise as append, and as read */
static int insert(lua_State *L)
{
  char digits[NUMBER_INT_MAX];
  struct slice key = check_key(L);
  int64_t offset = check_offset(L, 3);
  check_new_key(L, key);
  struct slice value = check_value(L, 4, digits);
  note_change(L, offset);
  int64_t result = changed(L, log_insert(logs_check_open(L), key, offset, value));
  if (result == LOG_CONFLICT) {
    lua_pushnil(L);
    lua_pushfstring(L, "offset %I of %s holds another value", (LUAI_UACINT)offset, key.data);
    return 2;
  }
  lua_pushboolean(L, (int)result);
  return 1;
}

/*** Raises the committed offset of a key. It never goes back.
 * @tparam string key
 * @tparam integer offset from 0
 * @treturn integer the committed offset now */
static int commit(lua_State *L)
{
  struct slice key = check_key(L);
  struct logs *l = lua_touserdata(L, 1);
  int64_t offset = check_offset(L, 3);
  check_new_key(L, key);
  logs_charge(L, l);
  if (l->watcher != 0 || (l->disk != nullptr && l->disk->is_gated))
    intake_check_disk(L);
  note_change(L, -1);
  lua_pushinteger(L, changed(L, log_commit(logs_check_open(L), key, offset)));
  return 1;
}

/*** Drops the entries of a key below an offset, the start offset. Reads no longer show them, and
 * insert ignores late ones. The start offset never goes back. If it lies behind the last entry, the
 * next append goes there.
 * @tparam string key
 * @tparam integer offset from 0
 * @treturn integer the start offset now */
static int retain(lua_State *L)
{
  struct slice key = check_key(L);
  struct logs *l = lua_touserdata(L, 1);
  int64_t offset = check_offset(L, 3);
  if (!log_has_below(logs_check_open(L), key,
                     offset)) { /* a call that drops entries always works */
    check_new_key(L, key);
    logs_charge(L, l);
  }
  if (l->watcher != 0)
    intake_check_removal(L, RESERVE_REMOVAL_BYTES);
  note_change(L, -1);
  const size_t count = log_total(logs_check_open(L)), bytes = log_bytes(l->log);
  lua_pushinteger(L, changed(L, log_trim(logs_check_open(L), key, offset)));
  if (log_total(l->log) < count)
    intake_note_freed(L, bytes > log_bytes(l->log) ? bytes - log_bytes(l->log) : 0);
  if (logs_bytes(l) < l->charged)
    logs_charge(L, l);
  return 1;
}

/* --- reading ----------------------------------------------------------------- */

/* Like logs_check, for a method whose result would miss the stored entries of a kept log. */
static struct logs *check_loaded(lua_State *L)
{
  struct logs *l = logs_check(L);
  if (l->undo.is_kept)
    bind_check_loaded(L);
  return l;
}

static struct slice check_key_to_read(lua_State *L)
{
  (void)check_loaded(L);
  return bind_check_slice(L, 2);
}

static size_t to_size(int64_t limit)
{
  return (uint64_t)limit < SIZE_MAX ? (size_t)limit : SIZE_MAX;
}

/* Finds the entries that the arguments of read ask for. */
static struct entries_range find_entries(lua_State *L)
{
  static const char *const from_text = "expected the offset to read from, an integer from 0";
  static const char *const max_text = "expected how many entries at most, an integer from 0";
  static const char *const bytes_text = "expected how many bytes at most, an integer from 0";
  struct slice key = check_key_to_read(L);
  int64_t from = check_limit(L, 3, 0, from_text);
  luaL_argcheck(L, from >= 0, 3, from_text);
  int64_t max = check_limit(L, 4, INT64_MAX, max_text);
  luaL_argcheck(L, max >= 0, 4, max_text);
  int64_t below = check_limit(L, 5, INT64_MAX, "expected the offset to read up to, an integer");
  int64_t bytes = check_limit(L, 6, INT64_MAX, bytes_text);
  luaL_argcheck(L, bytes >= 0, 6, bytes_text);
  return find(L, key, (struct log_query){from, below, to_size(max), to_size(bytes)});
}

/*** Reads entries of a key in the order of their offsets. Copies their text, and decodes it only
 * if the script looks at the entries.
 * @tparam string key
 * @tparam[opt=0] integer from the lowest offset
 * @tparam[opt] integer max how many entries at most
 * @tparam[opt] integer below only entries with lower offsets than this
 * @tparam[opt] integer max_bytes how many bytes of JSON at most. The first entry is returned even
 *   if it is larger
 * @treturn table array: {{offset, value}, ..}
 * @treturn integer the number of entries in it
 * @treturn integer the offset to read from next: one above the last entry, or `from`
 * @treturn integer the bytes of the entries as JSON, without the brackets of the array
 * @raise if the file was damaged after opening */
static int read(lua_State *L)
{
  struct entries_range range = find_entries(L);
  lazy_push(L, range.text, (lua_Integer)range.count);
  lua_pushinteger(L, (lua_Integer)range.count);
  lua_pushinteger(L, range.next);
  lua_pushinteger(L, (lua_Integer)range.text.length);
  return 4;
}

/*** Reads entries as Lua tables, one for each entry.
 * @tparam string key
 * @tparam[opt=0] integer from the lowest offset
 * @tparam[opt] integer max how many entries at most
 * @tparam[opt] integer below only entries with lower offsets than this
 * @tparam[opt] integer max_bytes how many bytes of JSON at most. The first entry is returned even
 *   if it is larger
 * @treturn {table,...} {offset, value}, ..
 * @raise as read */
static int entries(lua_State *L)
{
  return bind_push_decoded(L, find_entries(L).text);
}

/* Pushes an offset, nil for -1. */
static int push_offset(lua_State *L, int64_t offset)
{
  if (offset < 0)
    lua_pushnil(L);
  else
    lua_pushinteger(L, offset);
  return 1;
}

/*** The highest offset of a key. If all entries were dropped, the offset below its start.
 * @tparam string key
 * @treturn ?integer nil if the key never had entries or a start offset */
static int last(lua_State *L)
{
  const struct slice key = check_key_to_read(L);
  return push_offset(L, log_key(logs_check_open(L), key).last);
}

/*** The committed offset of a key.
 * @tparam string key
 * @treturn ?integer nil if there is none */
static int committed(lua_State *L)
{
  const struct slice key = check_key_to_read(L);
  return push_offset(L, log_key(logs_check_open(L), key).committed);
}

/*** The start offset of a key.
 * @tparam string key
 * @treturn integer 0 unless retain has set it */
static int start(lua_State *L)
{
  const struct slice key = check_key_to_read(L);
  return push_offset(L, log_key(logs_check_open(L), key).start);
}

/*** The number of entries of a key.
 * @tparam string key
 * @treturn integer */
static int count(lua_State *L)
{
  const struct slice key = check_key_to_read(L);
  lua_pushinteger(L, (lua_Integer)log_key(logs_check_open(L), key).count);
  return 1;
}

/*** The keys that have an entry, a committed or a start offset, in byte order.
 * @treturn table array of strings */
static int keys(lua_State *L)
{
  const struct log *l = check_loaded(L)->log;
  size_t key_count;
  struct slice *names;
  do { /* again if a finalizer has added a key meanwhile */
    lua_settop(L, 1);
    key_count = log_key_count(l);
    names = state_push_array(L, key_count + 1, sizeof *names); // logs names
  } while (log_key_count(logs_check_open(L)) != key_count);
  log_keys(l, names);
  lua_createtable(L, (int)key_count, 0); // logs names keys
  for (size_t i = 0; i < key_count; i++) {
    (void)logs_check_open(L);
    lua_pushlstring(L, names[i].data, names[i].length);
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
  value_mark_array(L);
  return 1;
}

static int length(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)log_total(check_loaded(L)->log));
  return 1;
}

static int to_string(lua_State *L)
{
  const struct log *l = logs_check(L)->log;
  lua_pushfstring(L, "log: %I entries of %I keys", (LUAI_UACINT)log_total(l),
                  (LUAI_UACINT)log_key_count(l));
  return 1;
}

/* --- the disk ----------------------------------------------------------------- */

/* Yields. The handler continues with `next` when a sync has ended. */
static int wait_for_disk(lua_State *L, struct logs *l, const char *what, lua_KContext ctx,
                         lua_KFunction next)
{
  task_wait_in(task_that_may_wait(L, what), &l->disk->waiting);
  return lua_yieldk(L, 0, ctx, next);
}

/* Waits until the first `records` records are durable. */
static int wait_for_sync(lua_State *L, int status, lua_KContext records)
{
  struct logs *l = lua_touserdata(L, 1);
  struct error e;
  (void)status;
  if (l->disk->wal.durable < (uint64_t)records && durable_sync(l->disk, &e) != 0)
    return bind_push_result(L, -1, &e);
  if (l->disk->wal.durable >= (uint64_t)records)
    return bind_push_result(L, 1, nullptr);
  durable_note_wait(l->disk);
  return wait_for_disk(L, l, "log:sync", records, wait_for_sync);
}

/*** Waits until all changes so far are on disk, so that a kill cannot undo them. A script needs
 * this only for a log with `gate = false`, or to handle a failure of the disk itself. Handlers that
 * wait at the same time share one sync. It returns at once for logs in memory, and if nothing has
 * changed.
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string the fault of the disk. After a failed sync, all later ones fail too, as they do
 *   once the file is replaced or cut. After a failed write the next sync tries again. On a full
 *   disk, the text says how many bytes to free
 * @raise as node.sleep */
static int sync_log(lua_State *L)
{
  struct error e;
  const struct logs *l = logs_check(L);
  if (l->disk == nullptr)
    return bind_push_result(L, 1, nullptr);
  (void)task_that_may_wait(L, "log:sync");
  if (l->disk->wal.durable == l->disk->wal.last && durable_verify(l->disk, &e) != 0)
    return bind_push_result(L, -1, &e);
  return wait_for_sync(L, LUA_OK, (lua_KContext)l->disk->wal.last);
}

static int wait_for_compaction(lua_State *L, int status, lua_KContext has_begun)
{
  struct logs *l = lua_touserdata(L, 1);
  (void)status;
  if (l->disk->wal.failure.text[0] != '\0')
    return bind_push_result(L, -1, &l->disk->wal.failure);
  if (l->disk->wal.state == WAL_IDLE) {
    if (has_begun)
      return bind_push_result(L, l->disk->wal.given_up.text[0] == '\0' ? 1 : -1,
                              &l->disk->wal.given_up);
    has_begun = 1;
    if (durable_rewrite(l->disk) != 0)
      return bind_push_result(L, -1, &l->disk->wal.given_up);
  }
  return wait_for_disk(L, l, "log:compact", has_begun, wait_for_compaction);
}

/*** Writes a new file without dropped entries and old offsets, and waits until it is done. Other
 * handlers, timers and syncs go on meanwhile. The node also does this itself when it needs less than
 * half of the file's bytes, or when the disk is getting full.
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string what went wrong. The log stays as it was, and can be used unless the disk has
 *   failed
 * @raise as node.sleep */
static int compact(lua_State *L)
{
  if (logs_check(L)->disk == nullptr)
    return bind_push_result(L, 1, nullptr);
  (void)task_that_may_wait(L, "log:compact");
  return wait_for_compaction(L, LUA_OK, 0);
}

/*** The space that the log takes on the disk.
 * @treturn integer bytes; 0 for logs in memory
 * @treturn integer the number of its files: 1, or 0 for logs in memory */
static int size(lua_State *L)
{
  const struct durable *disk = logs_check(L)->disk;
  lua_pushinteger(L, disk != nullptr ? (lua_Integer)disk->wal.current.bytes : 0);
  lua_pushinteger(L, disk != nullptr);
  return 2;
}

/*** What log.open found in the file.
 * @treturn table `records`, the number of changes that it read back; `cut_bytes`, the length of a
 *   torn write that it cut off; and after a salvage `dropped_bytes`, the length of the damage */
static int recovered(lua_State *L)
{
  const struct durable *disk = logs_check(L)->disk;
  struct recovered found = {};
  if (disk != nullptr)
    found = disk->found;
  lua_createtable(L, 0, 2);
  lua_pushinteger(L, (lua_Integer)found.records);
  lua_setfield(L, -2, "records");
  lua_pushinteger(L, (lua_Integer)found.cut_bytes);
  lua_setfield(L, -2, "cut_bytes");
  if (found.dropped_bytes > 0) {
    lua_pushinteger(L, (lua_Integer)found.dropped_bytes);
    lua_setfield(L, -2, "dropped_bytes");
  }
  return 1;
}

const luaL_Reg log_methods[] = {
  {"append", append}, {"commit", commit},   {"committed", committed}, {"compact", compact},
  {"count", count},   {"entries", entries}, {"insert", insert},       {"keys", keys},
  {"last", last},     {"read", read},       {"recovered", recovered}, {"retain", retain},
  {"size", size},     {"start", start},     {"sync", sync_log},       {nullptr, nullptr}};

const luaL_Reg log_meta[] = {{"__len", length}, {"__tostring", to_string}, {nullptr, nullptr}};
