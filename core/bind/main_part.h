/* main_part.h - records what a script's main part reads from outside, and which calls it defers.
 * Raft needs both to decide whether two starts of a script have the same `apply`.
 *
 * The record is a Lua table. Each field exists only if it has something:
 *
 *   variables   the set of the environment variables that the script has asked for
 *   files       the set of the paths that it has tried to read. Devices are left out
 *   has_stream  true if it has opened a pipe or a socket, which cannot be read again
 *   calls       a list of {function, argument, ..}, from node.spawn and node.after */
#ifndef HEARSAY_BIND_MAIN_PART_H
#define HEARSAY_BIND_MAIN_PART_H

#include <lua.h>

/* Wraps the functions of Lua that read files or the environment. A sandbox has none. Raises. */
void main_part_open(lua_State *L);

/* Records the values from `first` to `last` on the stack as a call, unless the node has its id.
 * Raises. */
void main_part_note_call(lua_State *L, int first, int last);

/* A lua_CFunction that returns the record, and forgets it. */
int main_part_take(lua_State *L);

#endif
