/* Each view has a metatable of its own. Its metamethods are closures over one struct view, whose
 * user value caches the decoded fields of an object, so that they keep their identity. */
#include "script/shared.h"

#include "script/state_data.h"
#include "script/value.h"

#include <lauxlib.h>

enum { VIEW_SLOT = 1 }; /* the index of the struct view in the metatable */

struct view {
  const struct json_index *index;
  size_t skipped; /* the position of the item that a list omits, or SIZE_MAX if it omits none */
  /* Whether the view is a list. If the index is a list but the view is not, the view is an object
   * that maps each item to the list of all other items. */
  bool is_list;
};

static const char view_name[] = "hearsay.view";

void shared_free(struct shared *s)
{
  json_index_free(&s->ids);
  json_index_free(&s->topology);
}

static void push_view(lua_State *L, struct view view);

static size_t length_of(const struct view *v)
{
  return v->index->count - (v->skipped < v->index->count ? 1 : 0);
}

/* Pushes item `i` of a list, counting from 0. */
static void push_item(lua_State *L, const struct view *v, size_t i)
{
  const struct slice name = v->index->items[i < v->skipped ? i : i + 1].name;
  lua_pushlstring(L, name.data, name.length);
}

/* Pushes a field of the object whose struct view is at `at`, an absolute or upvalue index. */
static void push_field(lua_State *L, int at, const struct json_item *item)
{
  const struct view *v = lua_touserdata(L, at);
  struct error e;
  lua_getiuservalue(L, at, 1); // cache
  if (lua_rawgeti(L, -1, (lua_Integer)item->place) == LUA_TNIL) {
    lua_pop(L, 1);
    if (v->index->is_list)
      push_view(L, (struct view){v->index, item->place, true});
    else if (state_data(L)->shared->decode(L, item->text, 0, &e) != 0) // cache value
      luaL_error(L, "%s", e.text);
    lua_pushvalue(L, -1);
    lua_rawseti(L, -3, (lua_Integer)item->place);
  }
  lua_remove(L, -2); // value
}

/* If the value at `index` is a view, pushes its struct view and returns it. Otherwise it pushes
 * nothing and returns NULL. */
static struct view *push_view_of(lua_State *L, int index)
{
  if (state_data(L)->shared == nullptr || !lua_istable(L, index) || !lua_getmetatable(L, index))
    return nullptr;
  lua_rawgeti(L, -1, VIEW_SLOT); // metatable view
  lua_remove(L, -2);
  struct view *v = lua_isuserdata(L, -1) ? luaL_testudata(L, -1, view_name) : nullptr;
  if (v == nullptr)
    lua_pop(L, 1);
  return v;
}

static const struct view *view_of(lua_State *L, int index)
{
  const struct view *v = push_view_of(L, index);
  if (v != nullptr)
    lua_pop(L, 1); /* the metatable keeps the userdata alive */
  return v;
}

bool shared_is_view(lua_State *L, int index)
{
  return view_of(L, index) != nullptr;
}

bool shared_is_list(lua_State *L, int index)
{
  const struct view *v = view_of(L, index);
  return v != nullptr && v->is_list;
}

void shared_fill(lua_State *L, int index)
{
  index = lua_absindex(L, index);
  const struct view *v = push_view_of(L, index); // view
  if (v == nullptr)
    return;
  const int at = lua_gettop(L);
  luaL_checkstack(L, 8, nullptr);
  for (size_t i = 0; i < length_of(v); i++) {
    if (v->is_list) {
      push_item(L, v, i);
      lua_rawseti(L, index, (lua_Integer)i + 1);
    } else {
      const struct json_item *item = &v->index->items[i];
      lua_pushlstring(L, item->name.data, item->name.length);
      push_field(L, at, item);
      lua_rawset(L, index);
    }
  }
  if (v->is_list)
    lua_rawgeti(L, LUA_REGISTRYINDEX, state_data(L)->array_mark.reference);
  else
    lua_pushnil(L);
  lua_setmetatable(L, index);
  lua_pop(L, 1);
}

/* --- metamethods ------------------------------------------------------------ */

static int get(lua_State *L)
{
  const struct view *v = lua_touserdata(L, lua_upvalueindex(1));
  if (v->is_list) {
    const lua_Integer i = lua_type(L, 2) == LUA_TNUMBER ? lua_tointeger(L, 2) : 0;
    if (i < 1 || (lua_Unsigned)i > length_of(v))
      return 0;
    push_item(L, v, (size_t)i - 1);
    return 1;
  }
  struct slice name;
  if (lua_type(L, 2) != LUA_TSTRING)
    return 0;
  name.data = lua_tolstring(L, 2, &name.length);
  const struct json_item *item = json_index_find(v->index, name);
  if (item == nullptr)
    return 0;
  push_field(L, lua_upvalueindex(1), item);
  return 1;
}

static int length(lua_State *L)
{
  const struct view *v = lua_touserdata(L, lua_upvalueindex(1));
  lua_pushinteger(L, v->is_list ? (lua_Integer)length_of(v) : 0);
  return 1;
}

static int set(lua_State *L)
{
  shared_fill(L, 1);
  lua_rawset(L, 1);
  return 0;
}

static int iterate(lua_State *L)
{
  shared_fill(L, 1);
  lua_getfield(L, LUA_REGISTRYINDEX, "hearsay.next");
  lua_pushvalue(L, 1);
  lua_pushnil(L);
  return 3;
}

static void push_view(lua_State *L, struct view view)
{
  static const luaL_Reg methods[] = {{"__index", get},
                                     {"__len", length},
                                     {"__newindex", set},
                                     {"__pairs", iterate},
                                     {nullptr, nullptr}};
  luaL_checkstack(L, 6, nullptr);
  /* The table has the size that the decoder uses, so that pairs() gives the same order. */
  lua_createtable(L, 0, view.is_list ? 0 : VALUE_USUAL_KEYS);
  lua_createtable(L, 1, 4);                            // table metatable
  struct view *v = lua_newuserdatauv(L, sizeof *v, 1); // table metatable view
  *v = view;
  luaL_setmetatable(L, view_name);
  lua_newtable(L);
  lua_setiuservalue(L, -2, 1);
  lua_pushvalue(L, -1);
  lua_rawseti(L, -3, VIEW_SLOT);
  luaL_setfuncs(L, methods, 1); // table metatable
  lua_setmetatable(L, -2);
}

/* --- making views ------------------------------------------------------------- */

static bool is_at_key(const struct json_reader *r, struct slice quoted)
{
  return r->key != nullptr && (size_t)(r->at - r->key) == quoted.length &&
         memcmp(r->key, quoted.data, quoted.length) == 0;
}

int shared_push(lua_State *L, struct json_reader *r)
{
  struct shared *s = state_data(L)->shared;
  struct json_index *index = nullptr;
  if (is_at_key(r, SLICE("\"node_ids\":")))
    index = &s->ids;
  else if (is_at_key(r, SLICE("\"topology\":")))
    index = &s->topology;
  if (index == &s->topology && s->is_total && json_skip_text(r, SLICE(SHARED_TOTAL)))
    push_view(L, (struct view){&s->ids, SIZE_MAX, false});
  else if (index != nullptr && json_index_skip(index, r) == 1)
    push_view(L, (struct view){index, SIZE_MAX, index->is_list});
  else
    return 0;
  return 1;
}

/* Returns the index behind the value at `index` if that is a view of a whole list, or else NULL. */
static const struct json_index *whole_list(lua_State *L, int index)
{
  const struct view *v = view_of(L, index);
  return v != nullptr && v->is_list && v->skipped == SIZE_MAX ? v->index : nullptr;
}

int shared_push_place(lua_State *L, int index, struct slice id)
{
  const struct json_index *list = whole_list(L, index);
  const struct json_item *item = list == nullptr ? nullptr : json_index_find(list, id);
  if (item == nullptr)
    return 0;
  lua_pushinteger(L, (lua_Integer)item->place + 1);
  return 1;
}

int shared_push_copy(lua_State *L, int index, struct slice left_out)
{
  const struct json_index *list = whole_list(L, index);
  if (list == nullptr)
    return 0;
  const struct json_item *item = json_index_find(list, left_out);
  push_view(L, (struct view){list, item == nullptr ? SIZE_MAX : item->place, true});
  return 1;
}

void shared_open(lua_State *L, shared_decoder *decode)
{
  state_data(L)->shared->decode = decode;
  luaL_newmetatable(L, view_name);
  lua_pop(L, 1);
  lua_getglobal(L, "next");
  lua_setfield(L, LUA_REGISTRYINDEX, "hearsay.next");
}
