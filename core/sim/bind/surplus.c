/* The check runs in the function's own stack frame. A wrapper with a frame of its own would cost a
 * call each time, and `error(text, 2)` would name the wrapper instead of the script's line. */
#include "sim/bind/surplus.h"

#include "bind/bind.h"
#include "script/require.h"
#include "sim/bind/signatures.h"

#define JUDGE "hearsay.internal.surplus"

/* --- functions in Lua ----------------------------------------------------------------- */

/* Returns the signature of the function whose definition begins this text, or NULL. */
static const struct signature *find_function(const struct module_signatures *m, struct slice text)
{
  const struct slice keyword = SLICE("function ");
  if (text.length < keyword.length || memcmp(text.data, keyword.data, keyword.length) != 0)
    return nullptr;
  const char *name = text.data + keyword.length;
  const char *open = memchr(name, '(', text.length - keyword.length);
  for (const struct signature *s = m->functions; open != nullptr && s->name != nullptr; s++)
    if (slice_equal(slice_of(s->field), (struct slice){name, (size_t)(open - name)}))
      return s;
  return nullptr;
}

/* Gives each function of the module `ctx` one more parameter, and a test of it on the same line:
 *
 *     function Lamport:stamp(id)
 *     function Lamport:stamp(id, surplus) if surplus ~= nil then require JUDGE(..) end */
int surplus_add_checks(const void *ctx, struct bytes *source)
{
  struct bytes out = {};
  int result = 0;
  for (size_t at = 0; at < source->length && result >= 0;) {
    const struct slice rest = {source->data + at, source->length - at};
    const struct signature *s = find_function(ctx, rest);
    /* Copies up to the end of the parameters, or else of the line. */
    const char *stop = memchr(rest.data, s != nullptr ? ')' : '\n', rest.length);
    const size_t length = stop != nullptr ? (size_t)(stop - rest.data) + 1 : rest.length;
    if (s != nullptr)
      result = bytes_format(
        &out, "%.*s%ssurplus) if surplus ~= nil then require '" JUDGE "'('%s', %d, surplus) end",
        (int)length - 1, rest.data, rest.data[length - 2] == '(' ? "" : ", ", s->name, s->count);
    else
      result = bytes_append(&out, rest.data, length);
    at += length;
  }
  bytes_free(source);
  *source = out;
  return result < 0 ? -1 : 0;
}

/* --- functions in C ------------------------------------------------------------------- */

/* The upvalues of call_checked. The first is the original's, since that runs in the same frame. */
enum { OWN_UPVALUE = 1, ORIGINAL, SIGNATURE };

static int call_checked(lua_State *L)
{
  const struct signature *s = lua_touserdata(L, lua_upvalueindex(SIGNATURE));
  const int last = s->count + (s->type != nullptr ? 1 : 0);
  if (lua_gettop(L) > last && !lua_isnil(L, last + 1)) {
    state_require(L, JUDGE);
    lua_pushstring(L, s->name);
    lua_pushinteger(L, s->count);
    lua_pushvalue(L, last + 1);
    lua_call(L, 3, 0);
  }
  return lua_tocfunction(L, lua_upvalueindex(ORIGINAL))(L);
}

/* Replaces a function of the table at the top by call_checked. No function has two upvalues. */
static void replace_function(lua_State *L, const struct signature *s)
{
  lua_getfield(L, -1, s->field); // table original
  const lua_CFunction original = lua_tocfunction(L, -1);
  if (original != nullptr) {
    if (lua_getupvalue(L, -1, OWN_UPVALUE) == nullptr)
      lua_pushnil(L);
    lua_pushcfunction(L, original);
    lua_pushlightuserdata(L, (void *)(uintptr_t)s);
    lua_pushcclosure(L, call_checked, SIGNATURE); // table original checked
    lua_setfield(L, -3, s->field);
  }
  lua_pop(L, 1);
}

/* Opens a module. The upvalues are its original opener and its signatures. */
static int open_checked(lua_State *L)
{
  const struct module_signatures *m = lua_touserdata(L, lua_upvalueindex(2));
  lua_pushvalue(L, lua_upvalueindex(1));
  lua_insert(L, 1);
  lua_call(L, lua_gettop(L) - 1, 1); // module
  for (const struct signature *s = m->functions; s->name != nullptr; s++) {
    if (s->type != nullptr)
      bind_push_methods(L, s->type);
    replace_function(L, s);
    lua_settop(L, 1);
  }
  return 1;
}

/* --- the searcher --------------------------------------------------------------------- */

/* Takes the place of the searcher for package.preload, which is its upvalue. */
static int search(lua_State *L)
{
  const char *name = luaL_checkstring(L, 1);
  const struct module_signatures *m = signatures;
  while (m->name != nullptr && strcmp(m->name, name) != 0)
    m++;
  lua_settop(L, 1);
  lua_pushvalue(L, lua_upvalueindex(1));
  lua_pushvalue(L, 1);
  lua_call(L, 1, 2); // name opener place, or: name tried nil
  const bool is_preloaded = lua_isfunction(L, 2);
  if (m->file != nullptr && !is_preloaded)
    return require_search_edited(L, m->file, &(struct chunks_edit){surplus_add_checks, m});
  if (m->name != nullptr && m->file == nullptr && lua_iscfunction(L, 2)) {
    lua_pushvalue(L, 2);
    lua_pushlightuserdata(L, (void *)(uintptr_t)m);
    lua_pushcclosure(L, open_checked, 2);
    lua_replace(L, 2);
  }
  return 2;
}

void surplus_open(lua_State *L)
{
  lua_getglobal(L, "package");
  lua_getfield(L, -1, "searchers"); // package searchers
  lua_rawgeti(L, -1, 1);
  lua_pushcclosure(L, search, 1);
  lua_rawseti(L, -2, 1);
  lua_pop(L, 2);
}
