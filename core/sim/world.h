/* world.h - a cluster: nodes, and the network between them, their clients and services.
 *
 * In virtual time nodes are Lua scripts or programs in WebAssembly, and all that happens depends on
 * the options and the seed alone. In real time nodes are processes, of any language. A world
 * belongs to one thread. */
#ifndef HEARSAY_SIM_WORLD_H
#define HEARSAY_SIM_WORLD_H

#include "base/error.h"
#include "node/node.h"
#include "script/chunks.h"
#include "sim/disk.h"
#include "sim/member.h"
#include "wire/envelope.h"

struct world_options {
  struct network_options network;   /* has the seed of all */
  const struct member_vtable *kind; /* of all its nodes */
  size_t max_line;                  /* bytes that a line between servers may have; 0: any number */
  int64_t patience_us;              /* how long a process may leave all unread that it is sent */
  int64_t sync_us;                  /* how long a disk takes for a sync */
  struct limits limits;             /* of a node in virtual time */
  int is_lenient;                   /* sending to a client that has gone does not mute the node */
  const char *root;                 /* the folder that has lua/hearsay; must stay valid */
  void (*open_modules)(lua_State *L);
};

struct world {
  struct schedule schedule;
  struct network network;
  struct world_options options;
  struct chunk *chunks; /* the Lua files that its nodes have required */

  /* private */
  struct member *members;
  struct envelope heard; /* the line that a process wrote */
  struct bytes line;     /* the same line, as it is sent */
  int64_t real_start_us; /* when virtual time was 0; 0: no real time has passed yet */
  struct error failure;  /* of a node: the run ends */
};

struct world *world_new(const struct world_options *options, struct error *e);
void world_free(struct world *w);

/* Starts a node. In virtual time words[0] is a script, or the first three are Node.js, our engine
 * and a program in WebAssembly; in real time words[0] is a program. Its arguments follow. Returns
 * 0, or -1 with `e` filled: what is wrong with the script or program, or a name that is taken. */
int world_add_node(struct world *w, struct slice id, int word_count, char *const *words,
                   struct error *e);

/* A node (sim/member.h), or NULL. */
struct member *world_find(const struct world *w, struct slice id);

/* Ends a node as a loss of power would (sim/disk.h); a process ends as by SIGKILL. What comes for
 * it is dropped until it is started again. Returns 0, or -1 when it does not run, or on out of
 * memory. */
int world_kill(struct member *m);

/* Starts a node that was killed; it knows what is on its disk and needs an init. Returns 0, or -1
 * with `e` filled when it runs, or its script fails. */
int world_start(struct member *m, struct error *e);

/* While paused, as by SIGSTOP, a node does nothing; messages wait and clocks go on. Returns
 * 0, or -1 when it does not run or on out of memory. */
int world_pause(struct member *m, int is_paused);

/* Runs all that is due by a time. `stop`, unless NULL, is looked at after each event: the
 * run ends when it is not 0. Returns 0, or -1 with `e` filled when a node did what no node may do,
 * time stands still, or an interrupt came; and then each later run ends at once in the same way. */
int world_run(struct world *w, int64_t until_us, const int *stop, struct error *e);

/* --- for members -------------------------------------------------------- */

/* Keeps a line of a member's diagnostics, without newline; of very many only the first ones. */
void world_take_diagnostics(struct member *m, struct slice line);

/* Appends the line that is being delivered, as Maelstrom writes it: with its id in front. Returns
 * 0, or -1 on out of memory. */
int world_number_line(const struct world *w, struct bytes *to, struct slice line);

/* Sends a line that a program wrote. As in Maelstrom, its src may be any name that exists. A line
 * that Maelstrom would refuse mutes the member. */
void world_take_line(struct member *m, struct slice line);

/* Sends a line from a member to a name. Mutes the member if the name does not exist, or is a client
 * that has gone. Returns 0, or -1 on out of memory. */
int world_send(struct member *m, struct slice dest, struct slice line);

/* Sets the warning of a member, unless it has one. */
ERROR_FORMATS(2, 3)
void world_warn(struct member *m, const char *format, ...);

/* Ends the run for a reason that names the member. Only the first counts. */
ERROR_FORMATS(2, 3)
void world_fail(struct world *w, const char *format, ...);

#endif
