/* variables.h - finds a script's variables: its globals, its own fields of `node`, and the top-level
 * locals that its functions use. Those are upvalues, so this searches the state for the functions.
 *
 * It works on a stack of its own. Once that exists, nothing here allocates in the state. */
#ifndef HEARSAY_SIM_RECORDER_VARIABLES_H
#define HEARSAY_SIM_RECORDER_VARIABLES_H

#include "node/inspect/snapshot.h"
#include "sim/recorder/code_lines.h"

enum { VARIABLES_MAX = 200 };

struct variable {
  char name[64];
  int holder;         /* the slot of a function or table that has it */
  int upvalue;        /* its number in that function */
  const void *id;     /* see lua_upvalueid; NULL in a table */
  const char *source; /* the chunk name of that function; NULL in a table */
  int key;            /* the slot of its key in that table */
};

struct variables {
  lua_State *stack;
  int base; /* its top before the search */
  struct snapshot_context context;
  struct variable all[VARIABLES_MAX]; /* sorted by name */
  size_t count;
  int is_partial; /* the script may have more */
};

/* Makes that stack, unless the node has it. Returns 0, or -1 on out of memory. */
int variables_prepare(struct node *n);

/* Call it between turns. Returns 0, or -1 on out of memory; call variables_free in both cases, and
 * free the latest search of a node first. Unless `code` is NULL, it gets the functions that it meets. */
int variables_find(struct variables *v, struct node *n, struct code_lines *code);

/* Copies the value of all[index]. Returns 0, or -1 on out of memory. */
int variables_copy(struct variables *v, size_t index, struct snapshot *to);

void variables_free(struct variables *v);

/* Appends a heading and a line for each variable that has data. Returns 0, or -1. */
int variables_describe(struct node *n, struct bytes *to);

#endif
