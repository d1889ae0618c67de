/*** Decodes Base64, in which JetStream's API returns stored values.
 * @module live.base64 */
#include "bind/bind.h"
#include "live/live.h"

/* Returns the six bits that a character stands for, or -1. */
static int bits_of(char c)
{
  if (c >= 'A' && c <= 'Z')
    return c - 'A';
  if (c >= 'a' && c <= 'z')
    return c - 'a' + 26;
  if (c >= '0' && c <= '9')
    return c - '0' + 52;
  if (c == '+')
    return 62;
  return c == '/' ? 63 : -1;
}

/*** Decodes the standard alphabet of RFC 4648, with or without padding.
 * @tparam string text
 * @treturn ?string nil if the text has any other character */
static int from_base64(lua_State *L)
{
  struct slice text = bind_check_slice(L, 1);
  while (text.length > 0 && text.data[text.length - 1] == '=')
    text.length--;
  luaL_Buffer buffer;
  char *bytes = luaL_buffinitsize(L, &buffer, text.length);
  size_t length = 0;
  unsigned pending = 0, pending_count = 0;
  for (size_t i = 0; i < text.length; i++) {
    const int bits = bits_of(text.data[i]);
    if (bits < 0)
      return 0;
    pending = (pending & 0xffU) << 6 | (unsigned)bits;
    pending_count += 6;
    if (pending_count >= 8) {
      pending_count -= 8;
      bytes[length++] = (char)(pending >> pending_count & 0xffU);
    }
  }
  luaL_pushresultsize(&buffer, length);
  return 1;
}

void bind_base64(lua_State *L)
{
  lua_pushcfunction(L, from_base64);
  lua_setfield(L, -2, "from_base64");
}
