#include "node/inspect/snapshot.h"

#include "base/hash.h"
#include "node/inspect/map_entries.h"
#include "node/inspect/raw_field.h"
#include "node/tasks/timer_data.h"
#include "script/frames.h"
#include "script/lazy.h"
#include "store/dict.h"
#include "wire/json_read.h"

#include <lauxlib.h>

#include <stdio.h>

enum { MAX_FIELDS = 1000, MAX_ENTRIES = 8000, MAX_TEXT_BYTES = 80, MAX_HASHED_BYTES = 4096 };
enum { MAX_COUNTED = 20000000, LONG_TEXT_BYTES = 200 };

/* The classes of objects, as cached in `classes`. The class of a set or a log is CLASS_COLLECTION
 * plus the offset of its struct collection within the userdata. */
enum { CLASS_DATA = 1, CLASS_CODE, CLASS_DICT, CLASS_MAP, CLASS_COLLECTION };

struct copier {
  lua_State *L;
  struct snapshot *to;
  struct snapshot_context *context;
  uint64_t parents[SNAPSHOT_DEPTH];
  int result;
  int root; /* the stack index of the value that is copied */
};

static uint64_t address_of(lua_State *L, int index)
{
  return (uint64_t)(uintptr_t)lua_topointer(L, index);
}

/* --- what is data ------------------------------------------------------------ */

static const char *string_at(lua_State *L, int index)
{
  return lua_type(L, index) == LUA_TSTRING ? lua_tostring(L, index) : "";
}

static bool has_our_prefix(const char *name)
{
  return strncmp(name, "hearsay.", strlen("hearsay.")) == 0;
}

static bool is_our_module(const char *name)
{
  static const char *const standard[] = {"_G", "cjson",   "coroutine", "debug", "io",  "math",
                                         "os", "package", "string",    "table", "utf8"};
  for (size_t i = 0; i < sizeof standard / sizeof *standard; i++)
    if (strcmp(name, standard[i]) == 0)
      return true;
  return strcmp(name, "hearsay") == 0 || has_our_prefix(name);
}

int snapshot_context_init(struct snapshot_context *c, struct node *n, lua_State *L)
{
  int result = 0;
  *c = (struct snapshot_context){.node = n, .depth = SNAPSHOT_DEPTH};
  /* The registry has this key, so the look-up makes no string. */
  if (lua_getfield(L, LUA_REGISTRYINDEX, LUA_LOADED_TABLE) == LUA_TTABLE)
    for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1)) // loaded name module
      if (lua_istable(L, -1) && is_our_module(string_at(L, -2)))
        result |= map_set(&c->modules, address_of(L, -1), n);
  lua_pop(L, 1);
  return result;
}

void snapshot_context_free(struct snapshot_context *c)
{
  map_free(&c->modules);
  map_free(&c->classes);
}

bool snapshot_has_no_data(const struct snapshot_context *c, lua_State *L)
{
  return lua_isfunction(L, -1) || map_get(&c->modules, address_of(L, -1)) != nullptr;
}

/* Returns the class of a table. The table and its metatable must be at the top of the stack. */
static uintptr_t classify_table(lua_State *L)
{
  lua_rawgeti(L, LUA_REGISTRYINDEX, state_data(L)->data_key);
  const int type = lua_rawget(L, -2);
  const bool is_code = type == LUA_TBOOLEAN && !lua_toboolean(L, -1);
  lua_pop(L, 1);
  if (type == LUA_TSTRING)
    return CLASS_DICT;
  if (!is_code)
    return CLASS_DATA;
  (void)raw_field_push(L, "__name");
  const bool is_map = strcmp(string_at(L, -1), "hearsay.map") == 0;
  lua_pop(L, 1);
  return is_map ? CLASS_MAP : CLASS_CODE;
}

/* Returns the class of a userdata. It and its metatable must be at the top of the stack. */
static uintptr_t classify_userdata(lua_State *L, struct snapshot_context *context)
{
  const uintptr_t start = (uintptr_t)lua_touserdata(L, -2);
  uintptr_t class = (uintptr_t)map_get(&context->classes, address_of(L, -1));
  /* The simulator's own Lua state has no node. */
  const struct collection *first = context->node != nullptr ? context->node->collections : nullptr;
  for (const struct collection *c = first; c != nullptr && class == 0; c = c->next) {
    context->work++;
    if ((uintptr_t)c - start < lua_rawlen(L, -2)) {
      class = CLASS_COLLECTION + ((uintptr_t)c - start);
      (void)map_set(&context->classes, address_of(L, -1), (void *)class); /* only a cache */
    }
  }
  return class != 0 ? class : CLASS_DATA;
}

/* Returns the class of the table or userdata at the top of the stack. */
static uintptr_t class_of(struct copier *c)
{
  lua_State *L = c->L;
  if (snapshot_has_no_data(c->context, L))
    return CLASS_CODE;
  if (!lua_getmetatable(L, -1))
    return CLASS_DATA;
  const uintptr_t class = lua_istable(L, -2) ? classify_table(L) : classify_userdata(L, c->context);
  lua_pop(L, 1);
  return class == CLASS_CODE && c->context->opens_protocols ? CLASS_DATA : class;
}

static bool is_lazy(lua_State *L)
{
  if (!lua_getmetatable(L, -1))
    return false;
  const bool has_mark = lua_topointer(L, -1) == state_data(L)->lazy_mark.address;
  lua_pop(L, 1);
  return has_mark;
}

/* Returns whether the table at the top has a __tostring from the script, which may hide fields on
 * purpose. Our own types, such as errors, hide nothing. */
static bool is_masked(lua_State *L)
{
  if (!lua_getmetatable(L, -1))
    return false;
  const bool has_text = raw_field_push(L, "__tostring") != LUA_TNIL;
  lua_pop(L, 1);
  (void)raw_field_push(L, "__name");
  const bool is_ours = has_our_prefix(string_at(L, -1));
  lua_pop(L, 2);
  return has_text && !is_ours;
}

/* --- atoms ------------------------------------------------------------------- */

static struct snapshot_atom text_atom(struct copier *c, enum snapshot_type type, struct slice text)
{
  const size_t hashed = text.length < MAX_HASHED_BYTES ? text.length : MAX_HASHED_BYTES;
  const size_t max_bytes = c->context->is_thorough ? LONG_TEXT_BYTES : MAX_TEXT_BYTES;
  size_t kept = text.length < max_bytes ? text.length : max_bytes;
  while (kept > 0 && kept < text.length && (text.data[kept] & 0xc0) == 0x80)
    kept--;
  const struct snapshot_atom atom = {hash_bytes(text.data, hashed, text.length),
                                     (uint32_t)c->to->texts.length, (uint16_t)kept, (uint8_t)type,
                                     kept < text.length};
  c->context->work += hashed / 64;
  c->result |= bytes_append(&c->to->texts, text.data, kept);
  return atom;
}

static struct snapshot_atom float_atom(double number)
{
  struct snapshot_atom atom = {.type = SNAPSHOT_FLOAT};
  memcpy(&atom.bits, &number, sizeof number);
  return atom;
}

/* Shows a JSON string or number as that Lua value. Any other text, or a long one, stays as it is. */
static struct snapshot_atom json_atom(struct copier *c, struct slice text)
{
  struct bytes scratch = {};
  struct json_reader r;
  struct slice string;
  struct number n;
  struct snapshot_atom atom;
  json_reader_init(&r, text, 0, &scratch);
  const enum json_kind kind = text.length <= MAX_HASHED_BYTES ? json_peek(&r) : JSON_ERROR;
  if (kind == JSON_STRING && json_read_string(&r, &string) == 0)
    atom = text_atom(c, SNAPSHOT_STRING, string);
  else if (kind != JSON_NUMBER || json_read_number(&r, &n) != 0)
    atom = text_atom(c, SNAPSHOT_WORDS, text);
  else if (n.is_double)
    atom = float_atom(n.real);
  else
    atom = (struct snapshot_atom){.bits = (uint64_t)n.integer, .type = SNAPSHOT_INTEGER};
  bytes_free(&scratch);
  return atom;
}

static struct snapshot_atom atom_at(struct copier *c, int index)
{
  lua_State *L = c->L;
  struct snapshot_atom atom = {.type = SNAPSHOT_INTEGER};
  const int type = lua_type(L, index);
  if (lua_isinteger(L, index)) {
    atom.bits = (uint64_t)lua_tointeger(L, index);
  } else if (type == LUA_TNUMBER) {
    atom = float_atom(lua_tonumber(L, index));
  } else if (type == LUA_TSTRING) {
    struct slice text;
    text.data = lua_tolstring(L, index, &text.length);
    atom = text_atom(c, SNAPSHOT_STRING, text);
  } else if (type == LUA_TBOOLEAN) {
    atom = text_atom(c, SNAPSHOT_WORDS, slice_of(lua_toboolean(L, index) ? "true" : "false"));
  } else if (type == LUA_TLIGHTUSERDATA) {
    atom = text_atom(c, SNAPSHOT_WORDS, SLICE("null"));
  } else {
    atom = text_atom(c, type == LUA_TFUNCTION ? SNAPSHOT_CODE : SNAPSHOT_WORDS,
                     slice_of(lua_typename(L, type)));
    atom.bits = address_of(L, index);
  }
  return atom;
}

/* --- entries ----------------------------------------------------------------- */

static size_t entry_count(const struct copier *c)
{
  return c->to->entries.length / sizeof(struct snapshot_entry);
}

static void add_entry(struct copier *c, const struct snapshot_entry *e)
{
  c->context->work++;
  c->result |= bytes_append(&c->to->entries, e, sizeof *e);
}

static void add_item(void *ctx, struct collection_item item)
{
  struct copier *c = ctx;
  struct snapshot_entry e = {.key = {.bits = item.number}, .span = 1};
  if (item.key.data != nullptr)
    e.key = text_atom(c, SNAPSHOT_STRING, item.key);
  e.value = text_atom(c, SNAPSHOT_WORDS, item.text);
  add_entry(c, &e);
}

static void copy_collection(struct copier *c, struct snapshot_entry *e, size_t offset)
{
  const struct collection *items = (void *)((char *)lua_touserdata(c->L, -1) + offset);
  if (items->link == nullptr) /* the collection is closed */
    return;
  const struct collection_size size = items->size(items);
  e->value.type = strcmp(size.kind, "set") == 0 ? SNAPSHOT_SET : SNAPSHOT_LOG;
  e->count = (uint32_t)size.items;
  items->sample(items, add_item, c);
}

static void copy(struct copier *c, struct snapshot_atom key, int depth);

/* Counts one more field of a table, and returns whether the snapshot has room for it. */
static bool has_room(struct copier *c, struct snapshot_entry *e, int depth)
{
  if (++e->count <= MAX_FIELDS && depth + 1 < c->context->depth && entry_count(c) < MAX_ENTRIES)
    return true;
  c->to->is_partial = true;
  if (!c->context->is_thorough || ++c->context->work > MAX_COUNTED)
    e->value.is_cut = 1; /* the caller stops counting */
  return false;
}

// NOLINTNEXTLINE(misc-no-recursion): SNAPSHOT_DEPTH ends it
static void copy_table(struct copier *c, struct snapshot_entry *e, int depth)
{
  lua_State *L = c->L;
  for (int i = 0; i < depth; i++)
    if (c->parents[i] == e->value.bits) {
      e->value = text_atom(c, SNAPSHOT_WORDS, SLICE("(cycle)"));
      return;
    }
  e->value.type = SNAPSHOT_TABLE;
  c->parents[depth] = e->value.bits;
  for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1)) { // table key value
    if (has_room(c, e, depth)) {
      copy(c, atom_at(c, -2), depth + 1);
    } else if (e->value.is_cut) {
      lua_pop(L, 2);
      return;
    }
  }
}

/* Returns the items of the dict at the top of the stack, or nullptr if it only claims to be one. */
static const struct dict *dict_at_top(lua_State *L)
{
  const int top = lua_gettop(L);
  (void)lua_getmetatable(L, top);
  lua_rawgeti(L, LUA_REGISTRYINDEX, state_data(L)->data_key);
  lua_rawget(L, -2);
  const bool has_items = lua_rawget(L, top) == LUA_TUSERDATA && // dict metatable items
                         lua_getmetatable(L, -1) &&
                         lua_topointer(L, -1) == state_data(L)->dicts.metatable;
  const struct dict *d = has_items ? lua_touserdata(L, -2) : nullptr;
  lua_settop(L, top);
  return d;
}

/* Copies a dict as if it were one table of its keys and values. */
static void copy_dict(struct copier *c, struct snapshot_entry *e, int depth)
{
  const struct dict *d = dict_at_top(c->L);
  struct btree_cursor cursor = {};
  e->value.type = SNAPSHOT_TABLE;
  if (d != nullptr)
    btree_seek(&cursor, &d->items, SLICE(""));
  for (const struct btree_item *item; !e->value.is_cut && (item = btree_next(&cursor)) != nullptr;)
    if (has_room(c, e, depth)) {
      struct snapshot_entry entry = {.key = text_atom(c, SNAPSHOT_STRING, btree_key(item)),
                                     .span = 1};
      entry.value = json_atom(c, btree_text(item));
      add_entry(c, &entry);
    }
}

/* Copies a crdt.map in the same way. */
static void copy_map(struct copier *c, struct snapshot_entry *e, int depth)
{
  struct map_entries entries;
  e->value.type = SNAPSHOT_TABLE;
  map_entries_begin(&entries, c->L);
  while (!e->value.is_cut && map_entries_next(&entries))
    if (has_room(c, e, depth)) {
      struct snapshot_entry entry = {.key = text_atom(c, SNAPSHOT_STRING, entries.key), .span = 1};
      entry.value = json_atom(c, bytes_slice(&entries.text));
      add_entry(c, &entry);
    }
  c->context->work += entries.work;
  c->result |= map_entries_end(&entries);
}

/* Copies an object of the library, such as a protocol. Only the sets and logs in its fields count
 * as data. */
// NOLINTNEXTLINE(misc-no-recursion): SNAPSHOT_DEPTH ends it
static void copy_library_object(struct copier *c, struct snapshot_entry *e, int depth)
{
  lua_State *L = c->L;
  if (!snapshot_has_no_data(c->context, L))
    for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1), c->context->work++)
      if (lua_type(L, -1) == LUA_TUSERDATA && class_of(c) >= CLASS_COLLECTION) {
        copy(c, atom_at(c, -2), depth + 1);
        e->count++;
      }
  if (e->count > 0)
    e->value.type = SNAPSHOT_TABLE;
  else
    e->value = text_atom(c, SNAPSHOT_CODE, SLICE("(library object)"));
}

static void copy_lazy_list(struct copier *c, struct snapshot_entry *e)
{
  struct snapshot_entry items = {.key = {.bits = 1}, .span = 1};
  items.value = text_atom(c, SNAPSHOT_WORDS, lazy_items(c->L, -1));
  size_t whole = items.value.is_cut ? items.value.length : 0; /* cut the text between two items */
  while (whole > 0 && lazy_items(c->L, -1).data[whole - 1] != ',')
    whole--;
  if (whole > 0)
    items.value.length = (uint16_t)whole;
  add_entry(c, &items);
  e->value.type = SNAPSHOT_TABLE;
  e->value.bits = items.value.bits; /* so a filled list is not compared by field */
  e->count = 1;
}

/* Describes the timer at the top by the line on which its function is defined. Its address remains
 * its identity, so firing does not count as a change of the variable that holds the timer. */
static void copy_timer(struct copier *c, struct snapshot_entry *e)
{
  static const char *const states[] = {
    [TIMER_PENDING] = "", [TIMER_FIRED] = ", already fired", [TIMER_CANCELLED] = ", cancelled"};
  const char *state = states[timer_state(c->L, -1)];
  char text[64];
  lua_Debug function;
  lua_getiuservalue(c->L, -1, 1);
  (void)lua_getinfo(c->L, ">S", &function);
  if (frames_is_scripts(&function))
    (void)snprintf(text, sizeof text, "timer from line %d%s", function.linedefined, state);
  else
    (void)snprintf(text, sizeof text, "timer%s", state);
  e->value = text_atom(c, SNAPSHOT_WORDS, slice_of(text));
  e->value.bits = address_of(c->L, -1);
}

static int call_tostring(lua_State *L)
{
  (void)luaL_tolstring(L, 1, nullptr);
  return 1;
}

/* Calls the __tostring of the table at the top, and returns the text. If that raises an error, it
 * returns a placeholder. */
static struct snapshot_atom own_text(struct copier *c)
{
  struct slice text = SLICE("(error in __tostring)");
  lua_pushcfunction(c->L, call_tostring);
  lua_pushvalue(c->L, -2);
  if (lua_pcall(c->L, 1, 1, 0) == LUA_OK)
    text.data = lua_tolstring(c->L, -1, &text.length);
  const struct snapshot_atom atom = text_atom(c, SNAPSHOT_WORDS, text);
  lua_pop(c->L, 1);
  return atom;
}

/* A __tostring may change a table that we are traversing, which would make lua_next raise. So we
 * call it only after the traversal. Until then, the table at the top and the index of its entry are
 * kept on the stack, below the root value. */
static void postpone_text(struct copier *c, size_t place)
{
  if (!lua_checkstack(c->L, SNAPSHOT_SLOTS + 2)) {
    c->result = -1;
    return;
  }
  lua_pushinteger(c->L, (lua_Integer)place);
  lua_pushvalue(c->L, -2); // table place table
  lua_rotate(c->L, c->root, 2);
  c->root += 2;
}

/* Calls __tostring for the tables that postpone_text has left on the stack from index `first` on.
 * Stores the texts in their entries, and removes the tables from the stack. */
static void add_postponed_texts(struct copier *c, int first)
{
  for (int at = first; at < c->root && c->result == 0; at += 2) {
    struct snapshot_entry *entries = (void *)c->to->entries.data;
    lua_pushvalue(c->L, at + 1);
    entries[lua_tointeger(c->L, at)].value = own_text(c);
    lua_pop(c->L, 1);
  }
  lua_copy(c->L, c->root, first);
  lua_settop(c->L, first);
}

// NOLINTNEXTLINE(misc-no-recursion): SNAPSHOT_DEPTH ends it
static void copy(struct copier *c, struct snapshot_atom key, int depth)
{
  const size_t place = entry_count(c);
  const int type = lua_type(c->L, -1);
  struct snapshot_entry e = {.key = key, .value = atom_at(c, -1), .span = 1};
  add_entry(c, &e);
  if (c->result != 0 || (type != LUA_TTABLE && type != LUA_TUSERDATA))
    return;
  const uintptr_t class = class_of(c);
  if (class == CLASS_CODE)
    copy_library_object(c, &e, depth);
  else if (class == CLASS_DICT)
    copy_dict(c, &e, depth);
  else if (class == CLASS_MAP)
    copy_map(c, &e, depth);
  else if (type == LUA_TTABLE && is_lazy(c->L))
    copy_lazy_list(c, &e);
  else if (type == LUA_TTABLE && c->context->calls_tostring && is_masked(c->L))
    postpone_text(c, place);
  else if (type == LUA_TTABLE)
    copy_table(c, &e, depth);
  else if (class >= CLASS_COLLECTION)
    copy_collection(c, &e, class - CLASS_COLLECTION);
  else if (timer_state(c->L, -1) != TIMER_NONE)
    copy_timer(c, &e);
  e.span = (uint32_t)(entry_count(c) - place);
  memcpy(c->to->entries.data + place * sizeof e, &e, sizeof e);
}

int snapshot_take(struct snapshot *s, struct snapshot_context *c, lua_State *L)
{
  const int top = lua_gettop(L);
  struct copier copier = {.L = L, .to = s, .context = c, .root = top};
  s->entries.length = s->texts.length = 0;
  s->is_partial = false;
  if (bytes_reserve(&s->texts, 1) != 0)
    return -1;
  copy(&copier, (struct snapshot_atom){}, 0);
  add_postponed_texts(&copier, top);
  return copier.result;
}

bool snapshot_is_code(const struct snapshot *s)
{
  const struct snapshot_entry *root = snapshot_root(s);
  if (root->value.type != SNAPSHOT_TABLE)
    return root->value.type == SNAPSHOT_CODE;
  for (const struct snapshot_entry *e = root + 1; e < root + root->span; e += e->span) {
    const bool is_meta = e->key.length >= 2 && memcmp(s->texts.data + e->key.start, "__", 2) == 0;
    if (e->value.type != SNAPSHOT_CODE && !is_meta)
      return false;
  }
  return root->span > 1;
}

bool snapshot_is_message(const struct snapshot *s)
{
  const struct snapshot_entry *root = snapshot_root(s);
  for (const struct snapshot_entry *e = root + 1; e < root + root->span; e += e->span) {
    const struct slice key = {s->texts.data + e->key.start, e->key.length};
    if (!slice_equal(key, SLICE("src")) && !slice_equal(key, SLICE("dest")) &&
        !slice_equal(key, SLICE("body")))
      return false;
  }
  return root->count == 3;
}

void snapshot_free(struct snapshot *s)
{
  bytes_free(&s->entries);
  bytes_free(&s->texts);
}
