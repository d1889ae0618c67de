/* node.h - the state of a supervisor. One supervisor process runs one node, so it is global.
 *
 * The node is an unchanged Linux program under ptrace. A seccomp filter stops it at each system
 * call that could block, or tell it the time, random bits or the state of this machine. Only one of
 * its threads runs at a time, and the seed chooses which. All times are virtual, in ns. */
#ifndef HEARSAY_SUPERVISOR_TRACEE_NODE_H
#define HEARSAY_SUPERVISOR_TRACEE_NODE_H

#include "base/bytes.h"
#include "base/map.h"
#include "base/rng.h"
#include "disk/volume.h"
#include "turn/ending.h"

#include <poll.h>
#include <setjmp.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/user.h>

#define NEVER INT64_MAX
#define US INT64_C(1000)
#define MS (1000 * US)
#define SECOND (1000 * MS)
#define UPTIME (1000 * SECOND) /* the monotonic clock at the start of a run */

#define COUNT(array) (sizeof(array) / sizeof *(array))

enum {
  NODE_PROCESSORS = 2, /* that the program sees */
  NODE_QUICK_FDS = 1024,
  NODE_CALLS = 480 /* no call that we know has this number, or a higher one */
};

#define NODE_MEMORY_BYTES (INT64_C(4) << 30)    /* of the machine that the program sees */
#define NODE_RESIDENT_BYTES (INT64_C(32) << 20) /* that each process seems to use */

/* The page that supervisor and program share, so that reading the clock is no stop. */
struct clock {
  int64_t now;
  int64_t wall_offset;
  int64_t reads;                   /* since the last stop */
  int64_t readings, wall_readings; /* since the last answer: of any clock, and of the wall clock */
};

struct process {
  pid_t pid;
  int id, group, session; /* as the program sees them */
  int pidfd;
  int has_ended;
  int status;             /* then, as waitpid gave it */
  int is_root;            /* we have started it. A server may have several such */
  int is_stopped;         /* by a signal such as SIGSTOP */
  int untold_status;      /* that it has stopped or goes on, until the parent has waited for that */
  struct process *parent; /* NULL once the parent has waited for it */
  struct process *next;

  int64_t started_at, pause; /* of a root that was started again: see main/restarts.h */

  /* A child inherits these. */
  int command;  /* the place of its root among the programs of a server */
  char *folder; /* its working folder, without a slash at the end */
  mode_t umask;
  int nice;
  uint64_t processors; /* a set */

  int64_t used, used_by_children; /* processor time */
  int programs;                   /* how often it has called exec */
  int timers_made;
  int owns_descriptors; /* by F_SETOWN, so the kernel may send it SIGIO */
  int has_stale_files;  /* see files/reopen.h */

  /* For shortcuts. */
  long near_pages[2]; /* the shared pages again, near its libraries and near address 0 */
  int plain_streams;  /* bits 1 and 2: that descriptor is known to be the node's stdout, stderr */
  uint64_t
    quick_reads[NODE_QUICK_FDS / 64]; /* a bit for each descriptor whose read needs no stop */
  struct map offered;                 /* the places of calls that we have tried to patch */
};

struct futex_wait {
  long address; /* 0: the thread waits at no futex */
  uint32_t bits;
  uint64_t ticket;
  int is_shared; /* other processes may wake it */
  int has_key;
  uint64_t key; /* names the place in shared memory; 0 in private memory */
};

/* See scheduler/spinning.h. */
struct spin {
  uint64_t state;  /* the hash of its registers */
  int64_t stalled; /* in all so far; 0: it does not spin */
  int is_stepped;  /* it is in no cycle, so it runs in single steps */
};

/* The progress of a call that has several requests, such as sendmmsg. */
struct batch {
  unsigned done;
  int64_t began_at;
};

struct content;

/* See files/syncs.c. */
struct disk_wait {
  int is_waiting;
  int fd;                  /* the program's number of the open file, or -1 */
  struct content *content; /* the file or folder, if it is the node's own */
  struct volume_sync request;
};

struct thread {
  pid_t tid;
  int id; /* the tid that the program sees */
  struct process *process;
  struct user_regs_struct registers;

  /* Its call. An old call, such as open, appears here as its successor, such as openat. */
  long number, args[6];
  int is_old;
  int is_in_call; /* it has stopped before a call that has no answer yet */
  int is_retry;   /* that call was tried before */
  int has_run;    /* the kernel has run that call, or another in its place */
  size_t moved;   /* bytes of a long read or write so far */
  struct batch batch;

  /* What it waits for. */
  int is_parked; /* until something wakes it, or until the deadline */
  int64_t deadline;
  struct futex_wait futex;
  struct bytes watched; /* of struct pollfd: our copies of its descriptors */
  uint64_t tried_at;    /* unless 0: it tries again once node.resumes has passed this */
  int is_signalled;     /* a signal may be pending */
  struct disk_wait sync;
  struct process *holder; /* its child of vfork */
  struct content *fifo;   /* that it opens, until another thread opens the other end */
  long fifo_fd;           /* its descriptor of that, or -errno */
  uint64_t seen_signals;  /* in this call: see signals_look_for_io */

  int64_t used;          /* processor time */
  int64_t stalled_until; /* it gets no processor before */
  int is_awaiting_input; /* the next message ends that stall */
  int spins;             /* calls in a row that found nothing to do */
  int short_sleeps;      /* tiny sleeps in a row */
  int is_monitor;        /* of Go's runtime: see scheduler/monitor.h */

  struct spin spin;
  int probes;    /* how often the watchdog may still interrupt it with SIGSTOP */
  int is_probed; /* that signal is pending */

  int is_exiting;
  long clear_tid; /* the futex that its end wakes */
  int child_id;   /* the result of its fork, not yet given */
};

struct traced_node {
  volatile struct clock *clock;
  struct thread **threads; /* in the order of their births */
  int thread_count;
  struct thread *current; /* the thread that ran last; NULL if it has ended */
  struct process *processes;
  struct process *root; /* the first that we started, or the first of these that has ended */
  int is_server;        /* it has sockets in place of stdin and stdout: see net/net.h */
  int next_id;
  uint64_t tries;     /* how often we have tried a call */
  uint64_t resumes;   /* how often we have let a thread run */
  int must_poll;      /* a descriptor may have become ready */
  uint64_t stalls;    /* see struct turn_head */
  int is_inspected;   /* the same */
  int must_end_turn;  /* after a watched call to its disk */
  struct rng choices; /* of the scheduler */
  struct rng entropy; /* the program's random bits */

  int input_fd, output_fds[2]; /* our ends of its stdin, stdout and stderr */
  ino_t input_inode, output_inodes[2];
  int has_read_input; /* or tried to, so its runtime has started */
  struct bytes input, output[2];
  struct bytes segments; /* lines for the simulator; stdout may be in the middle of one */

  jmp_buf on_failure; /* where node_fail goes on */
  char failure[400];  /* the text of a TURN_NOTE_FAILURE */

  uint64_t stops, calls[NODE_CALLS]; /* for a profile */
};

extern struct traced_node node;

/* Ends the run for a reason, such as "ran out of memory". The supervisor kills the program, and
 * waits for the next turn. */
__attribute__((format(printf, 2, 3))) _Noreturn void node_fail(enum ending code, const char *format,
                                                               ...);

/* Returns memory that was just allocated, and fails if it is NULL. */
void *node_need(void *memory);

/* Makes a buffer longer, and returns the new bytes. Fails if memory is out. */
char *node_extend(struct bytes *b, size_t count);

enum clock_kind { CLOCK_IS_UNKNOWN, CLOCK_IS_ELAPSED, CLOCK_IS_USED /* processor time */ };
enum clock_kind node_clock_kind(int clock);

/* The time on a clock of elapsed time, in ns. */
int64_t node_time(int clock);

/* The user and the group that the program sees. They are ours, except that a server of root seems to
 * belong to `nobody`, since some refuse to run as root. It keeps the rights of root. */
uid_t node_user(void);
gid_t node_group(void);

/* The thread with an id that the program sees, or NULL. */
struct thread *node_thread(int id);

/* The process with such an id, or NULL. It may have ended, if its parent has not waited for it. */
struct process *node_process(int id);

/* The id that the program sees for a real pid; 0 for a process outside the node. */
int node_id_of(pid_t pid);

/* The same for a real tid. */
int node_id_of_thread(pid_t tid);

#endif
