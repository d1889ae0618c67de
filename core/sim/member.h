/* member.h - one machine of a cluster: a node in this process or a program in an engine, both in
 * virtual time, or a program in a process of its own. The world treats them alike. */
#ifndef HEARSAY_SIM_MEMBER_H
#define HEARSAY_SIM_MEMBER_H

#include "base/bytes.h"
#include "base/error.h"
#include "sim/clock.h"
#include "sim/network/network.h"
#include "sim/observers/disk_calls.h"
#include "sim/observers/resends.h"
#include "sim/turn/turn.h"

enum { QUOTED_BYTES = 400, MEMBER_GROUPS = 9 };

struct member;
struct node;
struct world;

/* What an engine has said about its program. */
struct member_note {
  struct member_note *older;
  int64_t time_us;
  size_t log_bytes; /* the size of the member's log then */
  enum turn_note kind;
  char text[];
};

struct member_vtable {
  size_t bytes; /* size of the struct that extends struct member; it starts as zeroes */

  /* Starts the node with fresh memory. Returns 0, or -1 with `e` filled. */
  int (*start)(struct member *m, struct error *e);

  /* Ends at once, as by SIGKILL. */
  void (*kill)(struct member *m);

  /* Cuts the power after a kill; NULL if that changes nothing. */
  void (*power_off)(struct member *m);

  /* Pauses or resumes the node, as is_paused says. */
  void (*pause)(struct member *m);

  /* Schedules its timers again, since its clock has another rate. NULL in real time. */
  void (*follow_clock)(struct member *m);

  /* Delivers a line, without newline. */
  void (*receive)(struct member *m, struct slice line);

  /* These two are NULL in real time. The first lets the syncs go on that hang. The second returns
   * the name of the file that it has changed, or NULL. */
  void (*release_syncs)(struct member *m);
  const char *(*damage)(struct member *m, struct disk_damage damage, const char *pattern);

  /* Stops the node and frees its resources, but not the struct. */
  void (*free)(struct member *m);

  /* NULL in virtual time. In real time it waits for I/O of any member, for the next event or for
   * `until_us`, does the I/O, and sets the clock. */
  void (*wait)(struct world *w, int64_t until_us);
};

struct member_kind {
  const struct member_vtable *vtable;
  int is_native; /* its engine is the supervisor */
  int group;     /* below MEMBER_GROUPS. The members of a group run the same program */
  int is_server; /* it is native, and its kernel answers on sockets while it is paused or killed */
};

enum member_warning {
  WARNING_MUTED, /* it wrote a line that cannot be delivered, and the world stopped reading it */
  WARNING_LATE,  /* the same, for a message to a client that had left */
  WARNING_EARLY, /* it wrote to the first node before that one had its init */
  WARNING_UNREAD /* it does not read its input */
};

/* When a line of a log was written, and where it is. */
struct log_mark {
  int64_t time_us;
  size_t start, length;
};

/* The faults of a member's disk, and what they have done. */
struct disk_faults {
  struct bytes rules; /* see sim/disk/disk_rules.h */
  struct disk_calls calls;
  struct bytes trace; /* of a run that is inspected: see world_take_disk_step */
  int leaves_zeros;   /* in its next kill */
  uint64_t zero_tails;
  int has_failed;           /* a call, since the node started */
  int was_damaged;          /* ever */
  int has_given_up;         /* since it started: see world_excuse */
  struct bytes log_borders; /* of size_t: where the excused parts of the log begin and end */
  struct event *alarm;      /* NULL, or runs once after a watched call or when the node gives up */
};

struct member {
  const struct member_vtable *vtable;
  int is_native, group, is_server; /* see struct member_kind */
  struct world *world;
  struct endpoint *endpoint; /* NULL until it is in the network */
  const char *name;          /* its endpoint's */
  int word_count;            /* the script or program, and its arguments */
  char **words;
  int is_running, is_paused;
  struct sim_clock clock; /* in virtual time */
  uint64_t stalls;        /* of a native program in virtual time: see struct turn_head */
  int64_t sync_us;        /* how long the disk of a program in virtual time takes for a sync */
  int loses_power;        /* in its next kill */
  int is_muted;           /* the world ignores what it writes */
  struct bytes log;       /* its diagnostics */
  size_t log_head;        /* the bytes at its start that stay, however long it gets */
  struct bytes log_marks; /* while there is a journal, a struct log_mark for each of their lines */
  int64_t warned_us;      /* when `warning` was set */
  struct error warning;   /* its first fault that did not end the run, or empty */
  enum member_warning warning_kind;
  struct member_note *notes;        /* the newest */
  uint64_t sync_count, stall_count; /* of a program in virtual time */
  uint64_t uncaught_count;          /* the errors that its script has not caught */
  uint64_t turn_count;              /* how often its program or script has run */
  uint64_t lost_writes;             /* of its disk, in power failures */
  int is_short_of_memory; /* see world:low_memory. Errors in its log are excused meanwhile */
  struct disk_faults disk;
  struct bytes failed_task; /* of a script that is inspected: the stack of its latest error */

  /* Evidence for why a reply did not come. The lines are cut to QUOTED_BYTES. */
  int64_t wrote_us;        /* when it last wrote a whole line; 0: never */
  int64_t read_us;         /* when its script last got a line; 0: never */
  struct bytes unfinished; /* what it wrote after that line, without a newline */
  struct bytes to_itself;  /* the first message that it addressed to itself */
  const char *early_to;    /* the first node that it wrote to before that one had its init */

  int64_t self_second, self_sends; /* its messages to itself, in the latest second that had any */
  struct resends resends;

  struct member *next;
};

extern const struct member_vtable member_of_node, member_of_process, member_of_turns;

/* Turns keep this thread on one processor. This lets it move again. */
void member_end_turns(void);

/* Ends the engines that run programs in virtual time for this thread. */
void member_stop_engine(void);

/* Sends TURN_DUMP to a member of turns, and keeps its notes. Returns 0, or -1 with `e` filled. */
[[nodiscard]] int member_dump(struct member *m, const char *folder, struct error *e);

/* The in-process node behind a member; NULL when it does not run, or is a program. */
struct node *member_node(const struct member *m);

/* The steps of a clean stop, for a member whose in-process node runs. sim/bind/world_stop.c
 * describes them. */
void member_refuse_clients(struct member *m);
bool member_owes_replies(const struct member *m);
void member_close_input(struct member *m);
void member_exit(struct member *m);

/* Begins to record the steps of that node, if it runs and is not being recorded. */
void member_record_steps(struct member *m);

/* The bytes that a process was sent and has not read; 0 for any other member. */
size_t member_unread(struct member *m);

/* The id of a running process, which also names its process group; 0 for any other member. */
int member_pid(struct member *m);

/* Its simulated disk; NULL when it is a program. */
struct disk;
struct disk *member_disk(struct member *m);

#endif
