/* hearsay.terminal: tells lua/cli whether a standard stream is a terminal or a pipe, how large
 * the terminal is, and how many of its columns a text takes. */
#ifndef __APPLE__
#define _XOPEN_SOURCE 700 /* for wcswidth; on macOS it would hide the size of a terminal */
#endif
#include "bind/bind.h"

#include <locale.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <wchar.h>
#ifdef __APPLE__
#include <xlocale.h>
#endif

/*** Whether a descriptor is a terminal.
 * @tparam integer descriptor 1 for standard output, 2 for standard error */
static int is_terminal(lua_State *L)
{
  lua_pushboolean(L, isatty((int)luaL_checkinteger(L, 1)));
  return 1;
}

/*** Whether a descriptor is a pipe.
 * @tparam integer descriptor */
static int is_pipe(lua_State *L)
{
  struct stat file;
  lua_pushboolean(L, fstat((int)luaL_checkinteger(L, 1), &file) == 0 && S_ISFIFO(file.st_mode));
  return 1;
}

/*** How wide a terminal is.
 * @tparam integer descriptor
 * @treturn integer columns; nil if it is not a terminal, or the width is unknown */
static int columns(lua_State *L)
{
  struct winsize size = {};
  if (ioctl((int)luaL_checkinteger(L, 1), TIOCGWINSZ, &size) != 0 || size.ws_col == 0)
    return 0;
  lua_pushinteger(L, size.ws_col);
  return 1;
}

/*** How high a terminal is.
 * @tparam integer descriptor
 * @treturn integer rows; nil if it is not a terminal, or the height is unknown */
static int rows(lua_State *L)
{
  struct winsize size = {};
  if (ioctl((int)luaL_checkinteger(L, 1), TIOCGWINSZ, &size) != 0 || size.ws_row == 0)
    return 0;
  lua_pushinteger(L, size.ws_row);
  return 1;
}

/*** How many columns a character takes. One that the C library does not know takes one.
 * @tparam integer code its code point
 * @treturn integer 0, 1 or 2 */
static int character_width(lua_State *L)
{
  const wchar_t character = (wchar_t)luaL_checkinteger(L, 1);
  /* The locale applies only to this call and only to characters, so the user's environment cannot
   * change the result, and the format of numbers stays as it is. macOS calls it "UTF-8". */
  locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
  if (utf8 == (locale_t)0)
    utf8 = newlocale(LC_CTYPE_MASK, "UTF-8", (locale_t)0);
  int width = -1;
  if (utf8 != (locale_t)0) {
    locale_t before = uselocale(utf8);
    width = wcswidth(&character, 1);
    (void)uselocale(before);
    freelocale(utf8);
  }
  lua_pushinteger(L, width < 0 ? 1 : width);
  return 1;
}

int bind_terminal(lua_State *L)
{
  static const luaL_Reg functions[] = {
    {"character_width", character_width}, {"columns", columns}, {"is_pipe", is_pipe},
    {"is_terminal", is_terminal},         {"rows", rows},       {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}
