/* variables.h - finds a script's variables: its globals, its own fields of `node`, and the
 * top-level locals that its functions use. Such locals are upvalues, so we search the Lua state for
 * the script's functions.
 *
 * The search uses a separate Lua stack. Once that stack exists, nothing here allocates in the Lua
 * state. */
#ifndef HEARSAY_SIM_RECORDER_VARIABLES_H
#define HEARSAY_SIM_RECORDER_VARIABLES_H

#include "node/inspect/snapshot.h"
#include "sim/recorder/code_lines.h"

enum { VARIABLES_MAX = 200 };

struct variable {
  char name[64];
  int holder;         /* the stack slot of the function or table that holds the variable */
  int upvalue;        /* its upvalue index in that function; 0 for a table's field */
  const void *id;     /* see lua_upvalueid; NULL for a table's field */
  const char *source; /* the chunk name of that function; NULL for a table's field */
  int key;            /* for a table's field, the stack slot of its key */
};

struct variables {
  lua_State *stack;
  int base; /* the top of `stack` before the search */
  struct snapshot_context context;
  struct variable all[VARIABLES_MAX]; /* sorted by name */
  size_t count;
  bool is_partial; /* a limit was reached, so the script may have more variables */
};

/* Creates the separate stack for searches, unless the node already has it. Returns 0, or -1 on out
 * of memory. */
[[nodiscard]] int variables_prepare(struct node *n);

/* Finds the variables of a node's script. Call it between iterations of the node's event loop.
 * Unless `code` is NULL, the lines of each script function that the search finds are added to
 * `code`. Returns 0, or -1 on out of memory; call variables_free in both cases. The results of one
 * node share a stack, so free them in reverse order. */
[[nodiscard]] int variables_find(struct variables *v, struct node *n, struct code_lines *code);

/* Takes a snapshot of the current value of all[index]. Returns 0, or -1 on out of memory. */
[[nodiscard]] int variables_copy(struct variables *v, size_t index, struct snapshot *to);

void variables_free(struct variables *v);

/* Appends a heading, and a line for each variable that holds data rather than code. Returns 0, or
 * -1 on out of memory. */
[[nodiscard]] int variables_describe(struct node *n, struct bytes *to);

#endif
