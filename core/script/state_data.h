/* state_data.h - what the host keeps for a lua_State. lua_getextraspace finds it from any
 * coroutine. */
#ifndef HEARSAY_SCRIPT_STATE_DATA_H
#define HEARSAY_SCRIPT_STATE_DATA_H

#include "base/arena.h"
#include "base/bytes.h"

#include <lua.h>

#include <string.h>

/* A cached string of up to 8 bytes. Keys, types and node ids come in every message, and the cache
 * finds them in a third of the time that Lua takes. The first string to use a slot keeps it. */
enum { STATE_NAME_BITS = 8, STATE_NAMES = 1 << STATE_NAME_BITS };

struct state_name {
  uint64_t word;   /* see slice_word */
  unsigned length; /* 0: the slot is empty */
  int reference;   /* of the string, in the registry */
};

/* A metatable that the registry keeps: its reference there, and its address to compare with. */
struct state_mark {
  int reference;
  const void *address;
};

struct state_data {
  struct arena memory; /* must be first: see pins.c */
  void *owner;         /* see state.h */
  void (*open_modules)(lua_State *L);
  char *root;
  int is_sandboxed;
  size_t collected_bytes; /* memory outside Lua that the collector has been told of */
  size_t charged_bytes;   /* and how much there is */
  size_t most_text_bytes; /* that a value may be encoded to */
  char memory_error[80];  /* says that the limit of memory was reached */
  struct state_mark array_mark, raw_mark; /* see value.h */
  struct state_name names[STATE_NAMES];
  struct bytes folders; /* where require looks, each with a zero behind it; see sandbox.h */
  struct chunk **chunks, *own_chunks; /* see state.h */
  struct bytes scratch; /* for strings with escapes, which become Lua strings at once */
  struct bytes text;    /* for JSON text that becomes a Lua string at once */
};

static inline struct state_data *state_data(lua_State *L)
{
  struct state_data *d;
  memcpy(&d, lua_getextraspace(L), sizeof d);
  return d;
}

#endif
