/* state_data.h - the host's data for a lua_State, which all its coroutines share. */
#ifndef HEARSAY_SCRIPT_STATE_DATA_H
#define HEARSAY_SCRIPT_STATE_DATA_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/tally.h"
#include "store/btree.h"

#include <lua.h>

#include <string.h>

/* A cached string of up to 8 bytes. Keys, types and node ids come in every message, and the cache
 * finds them faster than Lua interns them. The first string to use a slot keeps it. */
enum { STATE_NAME_BITS = 8, STATE_NAME_BITS_IF_LARGE = 5 };

struct state_name {
  uint64_t word;   /* see slice_word */
  unsigned length; /* 0: the slot is empty */
  int reference;   /* of the string, in the registry */
};

/* A metatable in the registry. Its address identifies it. */
struct state_mark {
  int reference;
  const void *address;
};

/* The installed modules that the sandboxes of a cluster may load, and a record of their use. */
struct state_modules {
  struct bytes path;    /* as package.path */
  struct tally loaded;  /* files outside our library */
  struct tally missing; /* names of modules */
};

/* The dicts of a state share one pool, so that their garbage can outlive them. */
struct state_dicts {
  struct btree_pool pool;
  size_t charged_bytes;  /* see state_charge */
  const void *metatable; /* of the userdata that are a struct dict (bind/dict.c); or NULL */
};

struct state_data {
  struct arena memory; /* must be first: see pins.c */
  void *owner;         /* see state.h */
  void (*open_modules)(lua_State *L);
  char *root;
  int is_sandboxed;
  size_t collected_bytes; /* the part of charged_bytes that has paced the collector */
  size_t charged_bytes;   /* memory of sets, dicts and logs */
  size_t most_text_bytes; /* the longest encoding of a value */
  size_t encodings;       /* how many values it has encoded, for a hint of the simulator */
  char memory_error[96];  /* the error text for the memory limit */
  struct state_dicts dicts;
  struct state_mark array_mark, raw_mark; /* see value.h */
  struct state_mark lazy_mark;            /* see lazy.h */
  int name_key;                           /* the reference of the string "__name" */
  int data_key;                           /* the same for "__hearsay_data" */
  struct bytes folders;                   /* the sandbox's search path: zero-terminated strings */
  struct state_modules *modules;          /* see state.h */
  struct chunk **chunks, *own_chunks;     /* see state.h */
  struct shared *shared;                  /* see state.h */
  const struct json_index *regions;       /* see state.h */
  struct bytes scratch;                   /* see value_scratch */
  struct bytes text;                      /* for JSON text that becomes a Lua string at once */
  struct tally *coverage;                 /* counts the lines that it runs; or NULL */
  struct tally lines; /* the coverage of its worlds, which may be collected at any time */
  void (*sample)(lua_State *L, int instructions); /* called as the watchdog counts; or NULL */
  struct tally *samples;                          /* for that function */
  lua_Hook follow;  /* gets calls, lines and returns while the watchdog counts; or NULL */
  void *follow_ctx; /* for that hook */
  void (*warn)(void *owner, const char *text); /* logs a warning of the watchdog; or NULL */
  unsigned name_bits;
  struct state_name names[]; /* 2^name_bits of them */
};

static inline struct state_data *state_data(lua_State *L)
{
  struct state_data *d;
  memcpy(&d, lua_getextraspace(L), sizeof d);
  return d;
}

#endif
