/* digest.c - the module hearsay.digest: hashes of strings, for the library. */
#include "base/hash.h"
#include "bind/bind.h"

/* bytes(text): an integer. */
static int of_bytes(lua_State *L)
{
  const struct slice text = bind_check_slice(L, 1);
  lua_pushinteger(L, (lua_Integer)hash_bytes(text.data, text.length, 0));
  return 1;
}

static int is_separator(char c)
{
  return (unsigned char)c <= ' ' || c == '"' || c == ',' || c == ':' || c == '[' || c == '\\' ||
         c == ']' || c == '{' || c == '}' || c == ';' || c == '|' || c == '&' || c == '=';
}

/* The bytes of the separator at an offset: more than one for an escape of JSON. */
static size_t separator_length(struct slice text, size_t at)
{
  if (at + 1 >= text.length || text.data[at] != '\\')
    return 1;
  return text.data[at + 1] == 'u' ? sizeof "\\u0000" - 1 : 2;
}

/* words(text): an integer that does not depend on the order of the text's words. The punctuation of
 * JSON separates them, as do its escapes and the usual marks between fields. */
static int of_words(lua_State *L)
{
  const struct slice text = bind_check_slice(L, 1);
  uint64_t sum = 0;
  for (size_t start = 0, end = 0; start < text.length; start = end) {
    while (end < text.length && !is_separator(text.data[end]))
      end++;
    if (end > start)
      sum += hash_bytes(text.data + start, end - start, 0);
    end += separator_length(text, end);
  }
  lua_pushinteger(L, (lua_Integer)sum);
  return 1;
}

int bind_digest(lua_State *L)
{
  static const luaL_Reg functions[] = {{"bytes", of_bytes}, {"words", of_words}, {NULL, NULL}};
  luaL_newlib(L, functions);
  return 1;
}
