/* world.h - a cluster: nodes, and the network between them, their clients and services.
 *
 * In virtual time nodes are Lua scripts or programs in an engine, and a run depends only on the
 * options and the seed. In real time nodes are processes. A world belongs to one thread. */
#ifndef HEARSAY_SIM_WORLD_H
#define HEARSAY_SIM_WORLD_H

#include "base/error.h"
#include "node/node.h"
#include "script/chunks.h"
#include "script/shared.h"
#include "script/state_data.h"
#include "sim/member.h"
#include "sim/network/holds.h"
#include "sim/network/lookout.h"
#include "sim/network/tap.h"
#include "sim/observers/dead_tasks.h"
#include "sim/observers/facts.h"
#include "sim/observers/growth.h"
#include "sim/observers/ignored_cas.h"
#include "sim/observers/late_replies.h"
#include "sim/observers/measures.h"
#include "sim/observers/samples.h"
#include "sim/observers/unanswered.h"
#include "sim/observers/wakes.h"
#include "sim/recorder/steps.h"
#include "sim/turn/ending.h"
#include "wire/envelope.h"

struct world_options {
  struct network_options network; /* its seed is the seed of the whole run */
  struct member_kind kind;        /* of the nodes of group 0 */
  int is_mixed;                   /* it has other groups too */
  size_t max_line;                /* bytes that a line between servers may have; 0: any number */
  int64_t patience_us;            /* how long a process may ignore its input */
  int64_t sync_us;                /* how long a disk takes for a sync */
  int64_t batch_us;               /* how long a script's tasks and timers may wait for messages */
  struct limits limits;           /* of a node in virtual time */
  int is_lenient;                 /* sending to a client that has gone does not mute the node */
  int has_disk;                   /* node.has_disk of its Lua nodes */
  int has_no_sandbox;             /* its Lua nodes have the libraries of a real node */
  const char *root;               /* the folder that has lua/hearsay; must stay valid */
  void (*open_modules)(lua_State *L);
  struct chunk **chunks;   /* a cache that outlives the world; NULL: it has its own */
  const char *module_path; /* where scripts find installed modules, as package.path; or NULL */
  struct tally *coverage;  /* counts the lines that scripts run; must stay valid; or NULL */
};

struct world {
  struct schedule schedule;
  struct network network;
  struct world_options options;
  struct chunk *chunks;      /* the Lua files that its nodes have required */
  struct shared shared;      /* between its nodes, if the network is large */
  struct json_index regions; /* the region of each node, by id, for its scripts */
  struct arena_space space;  /* the memory of its nodes' Lua states */
  struct state_modules modules;
  struct tally profile; /* see sim/recorder/profile.h */
  int is_profiled;
  struct steps_record steps; /* its `effort` is 0 unless the scripts are recorded */
  struct dead_tasks dead_tasks;
  struct wakes wakes;
  struct unanswered unanswered;
  struct late_replies late_replies;
  struct ignored_cas ignored_cas;
  struct facts facts;
  struct measures measures;
  int is_strict;    /* a statement that breaks a rule ends the run */
  int is_inspected; /* members keep the calls to their disks, and their latest crash */
  struct holds holds;
  struct lookout lookout;
  struct samples samples;
  struct growth growth;
  struct tap tap;

  uint64_t max_work; /* more of world_work interrupts the run; 0: no limit */

  uint64_t turn_work;      /* the turns of all nodes, each weighted by its cost */
  uint64_t stop_node_work; /* world_run returns at this much of world_node_work; 0: never */

  /* Why the run has ended. */
  enum ending ending;
  const char *culprit;  /* the name of the node at fault, or NULL */
  struct error reason;  /* it follows that name */
  int is_clean_exit;    /* the culprit has exited with status 0 */
  struct error example; /* one of the messages of a storm */

  /* NULL, or names the kind of a message between nodes by its body. The name needs no escapes in
   * JSON, and is valid until the next call; it may be empty. */
  struct slice (*label)(void *ctx, struct slice body);
  void *label_ctx;

  /* private */
  struct member *members;
  struct envelope heard; /* the line that a process wrote */
  struct bytes body;     /* its body with a label */
  struct bytes line;     /* the same line, as it is sent */
  int64_t real_start_us; /* the real time at virtual time 0; 0 before the first wait */
};

struct world *world_new(const struct world_options *options, struct error *e);
void world_free(struct world *w);

/* Starts a node. In virtual time words[0] is a script, or two words of an engine come before
 * a program; in real time words[0] is a program. Its arguments follow. Returns
 * 0, or -1 with `e` filled: what is wrong with the script or program, a name that is taken, or a
 * kind whose time, real or virtual, is not that of the world. */
[[nodiscard]] int world_add_node(struct world *w, struct slice id, struct member_kind kind,
                                 int word_count, char *const *words, struct error *e);

/* Gives a node that is down other words for its later starts. Returns 0, or -1 on out of memory, and
 * then the node must not be started. */
[[nodiscard]] int world_set_words(struct member *m, int count, char *const *words);

/* A node (sim/member.h), or NULL. */
struct member *world_find(const struct world *w, struct slice id);

/* Kills a node as a power failure would (sim/members/disk.h); a process gets SIGKILL. Messages to
 * it are dropped until it restarts, unless it is a server that keeps its power. Returns 0, or -1 if
 * it does not run. */
[[nodiscard]] int world_kill(struct member *m);

/* Cuts the power of a killed node. Only a program in virtual time has anything left to lose. */
void world_power_off(struct member *m);

/* Restarts a killed node, which has only its disk and needs an init. Returns 0, or -1 with `e`
 * filled if it runs already or its script fails. */
[[nodiscard]] int world_start(struct member *m, struct error *e);

/* Pauses or resumes a node. Messages wait, and clocks continue. Returns 0, or -1 if it does not
 * run. */
[[nodiscard]] int world_pause(struct member *m, int is_paused);

/* The work so far: events, and the bytes of messages in units that cost about as much. It is the
 * same on every machine. */
uint64_t world_work(const struct world *w);

/* The part of the work that the nodes cause: their turns, and the bytes of messages. It leaves out
 * the callbacks that only watch a run, so it is the same under every command. */
uint64_t world_node_work(const struct world *w);

/* Runs all events up to a time, or until one of them sets *stop. `stop` may be NULL. Returns 0; or
 * -1 with `e` filled after a fatal fault of a node, a livelock or an interrupt. Then all later
 * calls fail in the same way. */
[[nodiscard]] int world_run(struct world *w, int64_t until_us, const int *stop, struct error *e);

/* --- for members -------------------------------------------------------- */

/* Checks a statement of a member against those of all members, or records its number. */
void world_take_statement(struct member *m, const struct statement *s);

/* Stores a line of a member's log, given without newline. Keeps the first 32 MiB, and at least the
 * last MiB. */
void world_take_log(struct member *m, struct slice line);

/* Takes a line of a program's standard error: a statement, a line of its log, or both. */
void world_take_diagnostics(struct member *m, struct slice line);

/* Appends the line that is being delivered, as Maelstrom writes it: with its id in front. Returns
 * 0, or -1 on out of memory. */
[[nodiscard]] int world_number_line(const struct world *w, struct bytes *to, struct slice line);

/* Sends a line that a program wrote. As in Maelstrom, its src may be any name that exists. A line
 * that Maelstrom would refuse mutes the member. */
void world_take_line(struct member *m, struct slice line);

/* Sends a line from a member to a name. Mutes the member if the name does not exist, or is a client
 * that has gone. Returns 0, or -1 on out of memory. */
[[nodiscard]] int world_send(struct member *m, struct slice dest, struct slice line);

/* Counts a call to a member's disk. */
void world_take_disk_call(struct member *m, enum disk_call call, enum disk_outcome outcome,
                          const char *path);

/* Keeps the text of such a call: see sim/disk/disk_trace.h. */
void world_take_disk_step(struct member *m, const char *text);

/* A program has exited, or a script has raised an error. Returns whether an error or damage of its
 * disk excuses that. Then the member has given up, and the run goes on. */
int world_excuse(struct member *m);

/* Sets the warning of a member, unless it has one. */
ERROR_FORMATS(3, 4)
void world_warn(struct member *m, enum member_warning kind, const char *format, ...);

/* Notes the bytes that a program has written since its last newline. */
void world_take_unfinished(struct member *m, struct slice bytes);

/* Ends the run for a reason. Only the first counts. */
ERROR_FORMATS(3, 4)
void world_fail(struct world *w, enum ending code, const char *format, ...);

/* The same for the fault of a member. Its name goes before the reason: "exited with status 1". */
ERROR_FORMATS(3, 4)
void world_blame(struct member *m, enum ending code, const char *format, ...);

/* Ends the run as a message storm. `sign` is the evidence, and `line` one of the messages. */
void world_storm(struct world *w, const char *sign, struct slice line);

#endif
