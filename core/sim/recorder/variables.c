#include "sim/recorder/variables.h"

#include "base/hash.h"
#include "node/inspect/raw_field.h"
#include "script/frames.h"

#include <lauxlib.h>

#include <stdio.h>
#include <stdlib.h>

enum { MAX_HOLDERS = 64, MAX_DEPTH = 16, SLOTS = MAX_HOLDERS + 2 * MAX_DEPTH + 8 };
enum { MAX_FIELDS = 2000, MAX_VISITS = 2000000, MAX_FUNCTIONS = 1000, MAX_FRAMES = 50 };
enum { VALUE_BYTES = 120 };

static int make_stack(lua_State *L)
{
  lua_State *stack = lua_newthread(L);
  (void)luaL_ref(L, LUA_REGISTRYINDEX);
  if (lua_checkstack(stack, SLOTS))
    node_of(L)->spare_stack = stack;
  return 0;
}

int variables_prepare(struct node *n)
{
  if (n->spare_stack == nullptr) {
    lua_pushcfunction(n->L, make_stack);
    if (lua_pcall(n->L, 0, 0, 0) != LUA_OK)
      lua_pop(n->L, 1);
  }
  return n->spare_stack == nullptr ? -1 : 0;
}

/* --- the search ---------------------------------------------------------------- */

struct extent {
  const char *source;
  int first, last; /* the lines on which a function begins and ends */
};

struct search {
  struct variables *found;
  struct code_lines *code;
  /* Called for each function of the script, while that function is at the top of the stack. */
  void (*take)(struct search *s, struct extent function);
  struct map depths;   /* maps an object's address to the least depth of its visits */
  struct map upvalues; /* the ids of the upvalues that were already found */
  struct map owners;   /* maps a function's location and a name to the first such upvalue's id */
  struct extent functions[MAX_FUNCTIONS];
  size_t function_count, visits;
  int holders, result;
};

/* Keeps a copy of the value at `index` in a permanent slot, below the slots that the search is
 * using. Returns the slot, or 0 if no slot is left. */
static int hold(struct search *s, int index)
{
  struct variables *v = s->found;
  if (v->base + s->holders >= MAX_HOLDERS)
    return 0;
  lua_pushvalue(v->stack, index);
  lua_insert(v->stack, v->base + ++s->holders);
  return v->base + s->holders;
}

static void add(struct variables *v, const char *prefix, const char *name, struct variable variable)
{
  (void)snprintf(variable.name, sizeof variable.name, "%s%s", prefix, name);
  if (variable.holder == 0 || v->count == VARIABLES_MAX)
    v->is_partial = true;
  else
    v->all[v->count++] = variable;
}

static bool contains(struct extent outer, struct extent inner)
{
  return outer.first <= inner.first && inner.last <= outer.last &&
         strcmp(outer.source, inner.source) == 0;
}

static void note_extent(struct search *s, struct extent function)
{
  for (size_t i = 0; i < s->function_count; i++)
    if (contains(s->functions[i], function))
      return;
  if (s->function_count < MAX_FUNCTIONS)
    s->functions[s->function_count++] = function;
}

/* Returns whether each closure of this function has its own copy of the upvalue `name`. Such an
 * upvalue is a local of a loop or of a call, so it is not a top-level variable. We only notice this
 * at the second closure, and then remove the variable that the first closure added. */
static bool is_per_closure(struct search *s, struct extent function, const char *name, void *id)
{
  struct variables *v = s->found;
  const uint64_t place =
    hash_bytes(function.source, strlen(function.source), (uint64_t)function.first);
  const uint64_t key = hash_bytes(name, strlen(name), place);
  const void *first = map_get(&s->owners, key);
  if (first == nullptr) {
    s->result |= map_set(&s->owners, key, id);
    return false;
  }
  for (size_t i = 0; i < v->count; i++)
    if (v->all[i].id == first)
      v->all[i] = v->all[--v->count];
  return true;
}

/* Returns whether a known variable of this name already holds the table at the top of the stack.
 * For example, a module and the script that requires it may both call the same table `state`. */
static bool has_alias(const struct variables *v, const char *name)
{
  bool is_found = false;
  for (size_t i = 0; i < v->count && !is_found && lua_istable(v->stack, -1); i++)
    if (strcmp(v->all[i].name, name) == 0) {
      (void)lua_getupvalue(v->stack, v->all[i].holder, v->all[i].upvalue);
      is_found = lua_rawequal(v->stack, -1, -2);
      lua_pop(v->stack, 1);
    }
  return is_found;
}

/* Adds the upvalues of the function at the top of the stack as variables. It does nothing for a
 * function that is nested in another. The upvalues of a nested function are either found through
 * the enclosing function, or are only locals of one call. */
static void take_upvalues(struct search *s, struct extent function)
{
  lua_State *L = s->found->stack;
  const char *name;
  for (size_t i = 0; i < s->function_count; i++)
    if (contains(s->functions[i], function) && !contains(function, s->functions[i]))
      return;
  for (int i = 1, holder = 0; (name = lua_getupvalue(L, -1, i)) != nullptr; i++) { // function value
    void *id = lua_upvalueid(L, -2, i);
    if (!snapshot_has_no_data(&s->found->context, L) &&
        map_get(&s->upvalues, (uintptr_t)id) == nullptr && !has_alias(s->found, name) &&
        !is_per_closure(s, function, name, id)) {
      s->result |= map_set(&s->upvalues, (uintptr_t)id, s);
      holder = holder != 0 ? holder : hold(s, -2);
      add(s->found, "", name,
          (struct variable){.holder = holder, .upvalue = i, .id = id, .source = function.source});
    }
    lua_pop(L, 1);
  }
}

// NOLINTBEGIN(misc-no-recursion): MAX_DEPTH ends it
static void visit_and_pop(struct search *s, uintptr_t depth);

static void visit_function(struct search *s, uintptr_t depth)
{
  lua_State *L = s->found->stack;
  lua_Debug info;
  lua_pushvalue(L, -1);
  (void)lua_getinfo(L, ">S", &info);
  if (frames_is_scripts(&info) && s->code != nullptr)
    code_lines_add(s->code, L, &info);
  if (frames_is_scripts(&info))
    s->take(s, (struct extent){info.source, info.linedefined, info.lastlinedefined});
  for (int i = 1; lua_getupvalue(L, -1, i) != nullptr; i++)
    visit_and_pop(s, depth);
}

static void visit_table(struct search *s, uintptr_t depth)
{
  lua_State *L = s->found->stack;
  if (lua_getmetatable(L, -1))
    visit_and_pop(s, depth);
  lua_pushnil(L);
  for (int count = 0; count < MAX_FIELDS; count++) {
    if (lua_next(L, -2) == 0)
      return;
    visit_and_pop(s, depth);
    if (lua_isthread(L, -1)) { /* the key is a coroutine, as in the table of tasks */
      lua_pushvalue(L, -1);
      visit_and_pop(s, depth);
    }
  }
  lua_pop(L, 1);
}

/* Visits the functions on a coroutine's stack. A task that has not started yet has the script's
 * function in its second slot. */
static void visit_thread(struct search *s, uintptr_t depth)
{
  lua_State *L = s->found->stack, *co = lua_tothread(L, -1);
  lua_Debug frame;
  if (co == L || !lua_checkstack(co, 1))
    return;
  if (lua_status(co) == LUA_OK && lua_isfunction(co, 2)) {
    lua_pushvalue(co, 2);
    lua_xmove(co, L, 1);
    visit_and_pop(s, depth);
  }
  for (int level = 0; level < MAX_FRAMES && lua_getstack(co, level, &frame); level++) {
    (void)lua_getinfo(co, "f", &frame);
    lua_xmove(co, L, 1);
    visit_and_pop(s, depth);
  }
}

static bool is_worth_a_visit(struct search *s, uintptr_t depth)
{
  lua_State *L = s->found->stack;
  if (s->result != 0) /* out of memory: the search has failed, and cannot note its visits */
    return false;
  s->found->is_partial |= ++s->visits > MAX_VISITS;
  if (lua_type(L, -1) < LUA_TTABLE || depth > MAX_DEPTH || s->visits > MAX_VISITS)
    return false;
  const uintptr_t address = (uintptr_t)lua_topointer(L, -1);
  const uintptr_t earlier = (uintptr_t)map_get(&s->depths, address);
  if (earlier != 0 && earlier <= depth)
    return false;
  s->result |= map_set(&s->depths, address, (void *)depth);
  return true;
}

static void visit_and_pop(struct search *s, uintptr_t depth)
{
  lua_State *L = s->found->stack;
  const int type = is_worth_a_visit(s, depth) ? lua_type(L, -1) : LUA_TNIL;
  if (type == LUA_TFUNCTION) {
    visit_function(s, depth + 1);
  } else if (type == LUA_TTABLE) {
    visit_table(s, depth + 1);
  } else if (type == LUA_TTHREAD) {
    visit_thread(s, depth + 1);
  } else if (type == LUA_TUSERDATA) { /* a timer keeps its function in its user value */
    (void)lua_getiuservalue(L, -1, 1);
    visit_and_pop(s, depth + 1);
  }
  lua_pop(L, 1);
}
// NOLINTEND(misc-no-recursion)

static void each_function(struct search *s, void (*take)(struct search *, struct extent))
{
  s->take = take;
  s->visits = 0;
  s->depths = (struct map){};
  lua_pushvalue(s->found->stack, LUA_REGISTRYINDEX);
  visit_and_pop(s, 1);
  map_free(&s->depths);
  s->found->context.work += s->visits;
}

/* Adds the fields of the table at the top of the stack as variables, except the names in `ours`, a
 * list that ends with NULL. */
static void take_fields(struct search *s, const char *prefix, const char *const *ours)
{
  lua_State *L = s->found->stack;
  int holder = 0;
  for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1)) { // table name value
    bool is_scripts =
      lua_type(L, -2) == LUA_TSTRING && !snapshot_has_no_data(&s->found->context, L);
    for (size_t i = 0; is_scripts && ours[i] != nullptr; i++)
      is_scripts = strcmp(lua_tostring(L, -2), ours[i]) != 0;
    if (!is_scripts)
      continue;
    holder = holder != 0 ? holder : hold(s, -3);
    const int key = hold(s, -2);
    add(s->found, prefix, lua_tostring(L, -2),
        (struct variable){.holder = key != 0 ? holder : 0, .key = key});
  }
}

static void take_globals(struct search *s)
{
  static const char *const of_lua[] = {"arg", "_VERSION", nullptr};
  static const char *const of_node[] = {"id",       "ids",        "peers", "is_checked",
                                        "has_disk", "has_folder", nullptr};
  lua_State *L = s->found->stack;
  lua_pushglobaltable(L);
  take_fields(s, "", of_lua);
  lua_pushvalue(L, LUA_REGISTRYINDEX);
  if (raw_field_push(L, LUA_LOADED_TABLE) == LUA_TTABLE &&
      raw_field_push(L, "hearsay") == LUA_TTABLE)
    take_fields(s, "node.", of_node);
  lua_settop(L, s->found->base + s->holders);
}

static int by_name(const void *left, const void *right)
{
  const struct variable *a = left, *b = right;
  const int order = strcmp(a->name, b->name);
  return order != 0 ? order : a->holder - b->holder;
}

/* Prefixes the file to each name that several variables share, as in "helper.lua:state". */
static void qualify_duplicate_names(struct variables *v)
{
  char previous[sizeof v->all->name] = "";
  for (size_t i = 0; i < v->count; i++) {
    struct variable *one = &v->all[i];
    const bool is_shared = strcmp(one->name, previous) == 0 ||
                           (i + 1 < v->count && strcmp(one->name, v->all[i + 1].name) == 0);
    memcpy(previous, one->name, sizeof previous);
    if (is_shared && one->source != nullptr && one->source[0] == '@') {
      const char *slash = strrchr(one->source, '/');
      const char *file = (slash != nullptr ? slash : one->source) + 1;
      (void)snprintf(one->name, sizeof one->name, "%.30s:%.32s", file, previous);
    }
  }
}

int variables_find(struct variables *v, struct node *n, struct code_lines *code)
{
  struct search s = {.found = v, .code = code};
  *v = (struct variables){};
  if (variables_prepare(n) != 0)
    return -1;
  v->stack = n->spare_stack;
  v->base = lua_gettop(v->stack);
  s.result = snapshot_context_init(&v->context, n, v->stack);
  if (n->lines > 0) /* before the first message, all closures come from the main chunk */
    each_function(&s, note_extent);
  each_function(&s, take_upvalues);
  take_globals(&s);
  map_free(&s.upvalues);
  map_free(&s.owners);
  qsort(v->all, v->count, sizeof *v->all, by_name);
  qualify_duplicate_names(v);
  return s.result;
}

void variables_free(struct variables *v)
{
  if (v->stack != nullptr)
    lua_settop(v->stack, v->base);
  snapshot_context_free(&v->context);
}

/* --- values -------------------------------------------------------------------- */

int variables_copy(struct variables *v, size_t index, struct snapshot *to)
{
  lua_State *L = v->stack;
  const struct variable *variable = &v->all[index];
  if (variable->upvalue > 0) {
    (void)lua_getupvalue(L, variable->holder, variable->upvalue);
  } else {
    lua_pushvalue(L, variable->key);
    lua_rawget(L, variable->holder);
  }
  const int result = snapshot_take(to, &v->context, L);
  lua_pop(L, 1);
  return result;
}

int variables_describe(struct node *n, struct bytes *to)
{
  struct variables v;
  struct snapshot value = {};
  const char *heading = "variables:\n";
  int result = variables_find(&v, n, nullptr);
  v.context.is_thorough = true;
  for (size_t i = 0; i < v.count && result == 0; i++) {
    result = variables_copy(&v, i, &value);
    if (result != 0 || snapshot_is_code(&value))
      continue;
    result |= bytes_format(to, "%s  %s = ", heading, v.all[i].name);
    result |= snapshot_print(&value, snapshot_root(&value), VALUE_BYTES, to);
    result |= bytes_append_byte(to, '\n');
    heading = "";
  }
  if (v.is_partial)
    result |= bytes_format(to, "%s  and perhaps more\n", heading);
  snapshot_free(&value);
  variables_free(&v);
  return result;
}
