/* hearsay.backlog, the binding of store/backlog.h for hearsay.gossip.link. Scripts do not use it.
 *
 * In a message, a list of summaries is one string. Each summary takes 25 base-64 digits: 6 for its
 * count, 11 for its sum and 8 for its check. Each number has its lowest digit first. */
#include "store/backlog.h"

#include "bind/bind.h"
#include "script/lazy.h"

#include <string.h>

#define BACKLOG_TYPE "hearsay.backlog"

enum { COUNT_DIGITS = 6, SUM_DIGITS = 11, CHECK_DIGITS = 8, SUMMARY_DIGITS = 25 };

static const char DIGITS[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

/* The userdata of a backlog. Its user value is the seen-set that the backlog refers to. */
struct box {
  struct backlog backlog;
  size_t charged;
};

static struct backlog *check(lua_State *L)
{
  struct box *box = bind_check_self(L, BACKLOG_TYPE);
  return &box->backlog;
}

/* Returns the seen-set of the backlog at index 1. Call `check` first. */
static struct seen *set_of(lua_State *L)
{
  lua_getiuservalue(L, 1, 1);
  struct seen *s = bind_check_seen(L, -1);
  lua_pop(L, 1);
  return s;
}

/* Finishes a change of the backlog by updating the state's memory count. Raises if `result` is
 * negative, or if the memory limit is exceeded. */
static void charge(lua_State *L, int result)
{
  struct box *box = lua_touserdata(L, 1);
  if (result < 0)
    luaL_error(L, "out of memory");
  state_charge(L, &box->charged, backlog_bytes(&box->backlog));
}

/* Reads an argument as a version of the set. Clamps it, since a peer may have sent any integer. */
static size_t to_version(lua_State *L, int argument, const struct seen *s)
{
  const lua_Integer version = luaL_checkinteger(L, argument);
  if (version < 0)
    return 0;
  return (lua_Unsigned)version < seen_count(s) ? (size_t)version : seen_count(s);
}

/* drop(from, to): records that the peer has the values after version `from`, up to version `to`.
 * Returns next(0). */
static int drop(lua_State *L)
{
  struct backlog *b = check(L);
  const struct seen *s = set_of(L);
  charge(L, backlog_drop(b, to_version(L, 2, s), to_version(L, 3, s)));
  lua_pushinteger(L, (lua_Integer)backlog_next(b, 0));
  return 1;
}

/* next(version): skips the dropped values that directly follow `version`, and returns the version
 * that this reaches. */
static int next(lua_State *L)
{
  const struct backlog *b = check(L);
  lua_pushinteger(L, (lua_Integer)backlog_next(b, to_version(L, 2, set_of(L))));
  return 1;
}

/* take(version, max_bytes): returns a list of the values after `version` that the peer lacks, the
 * version that the list reaches, and the size of the list in bytes. */
static int take(lua_State *L)
{
  const struct backlog *b = check(L);
  const struct seen *s = set_of(L);
  size_t index = to_version(L, 2, s), count = 0;
  const size_t max_bytes = (size_t)luaL_checkinteger(L, 3);
  struct bytes *text = value_scratch(L);
  if (backlog_take(b, s, max_bytes, &index, text, &count) != 0)
    return luaL_error(L, "out of memory");
  const size_t length = text->length;
  lazy_push(L, bytes_slice(text), (lua_Integer)count);
  lua_pushinteger(L, (lua_Integer)index);
  lua_pushinteger(L, (lua_Integer)length);
  return 3;
}

/* Returns an item of the list of ranges, which is argument 2. Returns 0 if the item is not a valid
 * range. */
static uint64_t range_at(lua_State *L, size_t index)
{
  lua_rawgeti(L, 2, (lua_Integer)index + 1);
  const uint64_t range = lua_isinteger(L, -1) ? (uint64_t)lua_tointeger(L, -1) : 0;
  lua_pop(L, 1);
  return range < SEEN_RANGES ? range : 0;
}

static void write_digits(luaL_Buffer *out, uint64_t number, int count)
{
  for (int i = 0; i < count; i++, number >>= 6)
    luaL_addchar(out, DIGITS[number & 63]);
}

static uint64_t read_digits(const char *text, int count)
{
  uint64_t number = 0;
  for (int i = count - 1; i >= 0; i--)
    number = number << 6 | (uint64_t)(strchr(DIGITS, text[i]) - DIGITS);
  return number;
}

/* backlog.summarize(set, ranges): returns the summaries of the ranges as one string. Returns
 * nothing if the list has an invalid range. */
static int summarize(lua_State *L)
{
  luaL_Buffer out;
  luaL_checktype(L, 2, LUA_TTABLE);
  luaL_buffinit(L, &out);
  for (size_t i = 0; i < lua_rawlen(L, 2); i++) {
    const uint64_t range = range_at(L, i);
    if (range == 0)
      return 0;
    const struct seen_summary summary = seen_summarize(bind_check_seen(L, 1), range);
    write_digits(&out, summary.count, COUNT_DIGITS);
    write_digits(&out, summary.sum, SUM_DIGITS);
    write_digits(&out, summary.check, CHECK_DIGITS);
  }
  luaL_pushresult(&out);
  return 1;
}

static int begin(lua_State *L)
{
  struct backlog *b = check(L);
  backlog_begin(b, set_of(L));
  return 0;
}

/* compare(ranges, summaries, open): compares the peer's summaries with ours, and appends the
 * sub-ranges that still need comparing to the list `open`. Returns true; or nothing if `summaries`
 * is not a string with one summary for each range. */
static int compare(lua_State *L)
{
  struct backlog *b = check(L);
  luaL_checktype(L, 2, LUA_TTABLE);
  luaL_checktype(L, 4, LUA_TTABLE);
  if (lua_type(L, 3) != LUA_TSTRING)
    return 0;
  const struct slice text = bind_check_slice(L, 3);
  const size_t count = (size_t)lua_rawlen(L, 2);
  if (text.length != count * SUMMARY_DIGITS || strspn(text.data, DIGITS) != text.length)
    return 0;
  for (size_t i = 0; i < count; i++) {
    const char *digits = text.data + i * SUMMARY_DIGITS;
    const struct seen_summary theirs = {
      .count = read_digits(digits, COUNT_DIGITS),
      .sum = read_digits(digits + COUNT_DIGITS, SUM_DIGITS),
      .check = read_digits(digits + COUNT_DIGITS + SUM_DIGITS, CHECK_DIGITS)};
    const uint64_t range = range_at(L, i);
    luaL_argcheck(L, range != 0, 2, "expected a list of ranges");
    const int bits = backlog_compare(b, set_of(L), range, &theirs);
    charge(L, bits);
    for (uint64_t part = 0; bits > 0 && part >> bits == 0; part++) {
      lua_pushinteger(L, (lua_Integer)(range << bits | part));
      lua_rawseti(L, 4, (lua_Integer)lua_rawlen(L, 4) + 1);
    }
  }
  lua_pushboolean(L, 1);
  return 1;
}

static int finish(lua_State *L)
{
  charge(L, backlog_finish(check(L)));
  return 0;
}

static int collect(lua_State *L)
{
  backlog_free(check(L));
  charge(L, 0);
  return 0;
}

/* backlog.new(set): returns a new backlog for a seen-set. */
static int new_backlog(lua_State *L)
{
  (void)bind_check_seen(L, 1);
  struct box *box = lua_newuserdatauv(L, sizeof *box, 1);
  *box = (struct box){};
  luaL_setmetatable(L, BACKLOG_TYPE);
  lua_pushvalue(L, 1);
  lua_setiuservalue(L, -2, 1);
  return 1;
}

int bind_backlog(lua_State *L)
{
  static const luaL_Reg methods[] = {{"begin", begin},   {"compare", compare}, {"drop", drop},
                                     {"finish", finish}, {"next", next},       {"take", take},
                                     {nullptr, nullptr}};
  static const luaL_Reg meta[] = {{"__gc", collect}, {nullptr, nullptr}};
  static const luaL_Reg functions[] = {{"merge", bind_merge_stored},
                                       {"new", new_backlog},
                                       {"summarize", summarize},
                                       {nullptr, nullptr}};
  bind_new_type(L, BACKLOG_TYPE, meta, methods);
  luaL_newlib(L, functions);
  return 1;
}
