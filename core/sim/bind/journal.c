/* hearsay.journal: the messages of a run, for its page. See sim/network/short_journal.h. */
#include "sim/bind/modules.h"
#include "sim/network/short_journal.h"

static int push_text(lua_State *L)
{
  const struct bytes *text = lua_touserdata(L, 1);
  lua_pushlstring(L, text->data, text->length);
  return 1;
}

/*** Converts the message journal to the compact JSON array that a run's page embeds, with one entry
 * for each message.
 * @tparam string journal the text of messages.jsonl
 * @tparam integer start_us when the load began, by the journal's clock
 * @tparam string drops the text of drops.jsonl
 * @return JSON; or nil and the number of the first malformed line */
static int shorten(lua_State *L)
{
  const struct journal_texts texts = {.events = bind_check_slice(L, 1),
                                      .start_us = luaL_checkinteger(L, 2),
                                      .drops = bind_check_slice(L, 3)};
  struct bytes text = {};
  const int64_t result = short_journal_write(&text, &texts);
  lua_pushcfunction(L, push_text); /* the call is protected, so that the text is always freed */
  lua_pushlightuserdata(L, &text);
  const bool is_pushed = result == 0 && lua_pcall(L, 1, 1, 0) == LUA_OK;
  bytes_free(&text);
  if (result > 0) {
    luaL_pushfail(L);
    lua_pushinteger(L, result);
    return 2;
  }
  return is_pushed ? 1 : luaL_error(L, "out of memory");
}

int bind_journal(lua_State *L)
{
  static const luaL_Reg functions[] = {{"shorten", shorten}, {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}
