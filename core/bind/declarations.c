/* declarations.c - converts typed facts (node/declaration.h) from and to Lua's tables. */
#include "bind/bind.h"
#include "node/declaration.h"
#include "node/node.h"

#include <stddef.h>

static const char *const type_names[] = {[FIELD_TEXT] = "a string",
                                         [FIELD_INTEGER] = "an integer",
                                         [FIELD_FLAG] = "true or false",
                                         [FIELD_TEXTS] = "a list of strings"};

static bool is_list_of_texts(lua_State *L, int index)
{
  bool is_right = lua_istable(L, index);
  for (lua_Integer i = is_right ? luaL_len(L, index) : 0; is_right && i > 0; i--) {
    is_right = lua_geti(L, index, i) == LUA_TSTRING;
    lua_pop(L, 1);
  }
  return is_right;
}

/* Returns whether the value at the top of the stack is right for a field. */
static bool fits(lua_State *L, const struct declaration_field *field)
{
  if (lua_isnil(L, -1))
    return field->role & FIELD_OPTIONAL;
  if (field->type == FIELD_TEXT)
    return lua_type(L, -1) == LUA_TSTRING;
  if (field->type == FIELD_INTEGER)
    return lua_isinteger(L, -1);
  return field->type == FIELD_FLAG ? lua_isboolean(L, -1) : is_list_of_texts(L, lua_gettop(L));
}

const struct declaration_kind *bind_check_kind(lua_State *L, int argument)
{
  const struct declaration_kind *kind = declaration_kind_named(bind_check_slice(L, argument));
  if (kind != nullptr)
    return kind;
  luaL_error(L, "unknown kind of fact \"%s\"", lua_tostring(L, argument));
  unreachable();
}

/* --- from Lua ------------------------------------------------------------------------- */

/* Converts the value at the top of the stack, which must stay there. Raises. */
static struct field_value take_value(lua_State *L, enum field_type type)
{
  struct error e;
  if (lua_isnil(L, -1))
    return (struct field_value){};
  if (type == FIELD_INTEGER)
    return field_number(lua_tointeger(L, -1));
  if (type == FIELD_FLAG)
    return field_number(lua_toboolean(L, -1));
  if (type == FIELD_TEXTS && luaL_len(L, -1) == 0) /* an empty table may stand for an object */
    return field_text(SLICE("[]"));
  if (type == FIELD_TEXTS && value_push_text(L, lua_gettop(L), 0, &e) != 0)
    luaL_error(L, "%s", e.text);
  return field_text(bind_check_slice(L, -1));
}

/* Raises if the table at `index` has a field that the kind lacks. */
static void check_names(lua_State *L, int index, const struct declaration_kind *kind)
{
  luaL_checktype(L, index, LUA_TTABLE);
  for (lua_pushnil(L); lua_next(L, index) != 0; lua_pop(L, 2)) {
    const char *name = luaL_tolstring(L, -2, nullptr); // key value name
    const struct declaration_field *field = kind->fields;
    while (field->name != nullptr && strcmp(field->name, name) != 0)
      field++;
    if (field->name == nullptr)
      luaL_error(L, "the fact \"%s\" has no field %s", kind->name, name);
  }
}

int bind_declare(lua_State *L)
{
  enum { FIELDS = 2 }; /* the argument */
  struct declaration d = {.kind = bind_check_kind(L, 1)};
  const struct declaration_field *fields = d.kind->fields;
  const bool has_several = fields[0].name != nullptr && fields[1].name != nullptr;
  lua_settop(L, FIELDS);
  if (has_several)
    check_names(L, FIELDS, d.kind);
  else if (fields[0].name == nullptr && !lua_isnil(L, FIELDS))
    return luaL_error(L, "the fact \"%s\" has no fields", d.kind->name);
  const bool has_reader = node_has_reader(node_of(L), d.kind);
  for (size_t i = 0; fields[i].name != nullptr; i++) {
    if (has_several)
      lua_getfield(L, FIELDS, fields[i].name);
    if (!fits(L, &fields[i]))
      return luaL_error(L, "the fact \"%s\": expected %s for %s, got %s", d.kind->name,
                        type_names[fields[i].type], fields[i].name, luaL_typename(L, -1));
    if (has_reader)
      d.fields[i] = take_value(L, fields[i].type);
  }
  node_declare(node_of(L), &d);
  return 0;
}

/* --- to Lua --------------------------------------------------------------------------- */

bool bind_push_declaration(lua_State *L, const struct statement *s)
{
  const struct declaration_kind *kind = declaration_kind_of(s);
  struct error e;
  if (kind == nullptr || value_decode(L, s->value, 0, &e) != 0) // fields
    return false;
  bool is_right = lua_istable(L, -1) && !value_is_array(L, -1);
  for (size_t i = 0; is_right && kind->fields[i].name != nullptr; i++) {
    lua_getfield(L, -1, kind->fields[i].name); // fields value
    is_right = fits(L, &kind->fields[i]);
    lua_pop(L, 1);
  }
  if (!is_right) {
    lua_pop(L, 1);
    return false;
  }
  lua_pushstring(L, kind->name);
  lua_setfield(L, -2, "kind");
  return true;
}
