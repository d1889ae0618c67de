/* node.h - the state of a supervisor. One supervisor process runs one node, so it is global.
 *
 * The node is an unchanged Linux program under ptrace. A seccomp filter stops it at each system
 * call that could block, or tell it the time, random bits or the state of this machine. Only one of
 * its threads runs at a time, and the seed chooses which. All times are virtual, in ns.
 *
 * The supervisor's folders are layers, from the bottom up:
 *
 *   tracee/     the node's state, and a stopped thread's memory and registers. All that depends on
 *               the processor is behind processor.h
 *   scheduler/  threads and processes, what they wait for, and which one runs next
 *   calls/      system calls that wait, signal or ask: futexes, polls, sleeps, timers, processes
 *   requests/   typed requests, into which all ways to read, write or copy are decoded
 *   files/      system calls that read and write, and the node's own files
 *   net/        a server's TCP and UDP; start at net.h
 *   dispatch/   decodes a call on a descriptor once, and passes it to files/ or net/
 *   main/       the table of calls, the loop that runs threads, and the simulator's turns
 *
 * A refused call fails, and the run gets a warning with its name. An absent call fails as on a
 * kernel that was built without it. These differences from Linux give no warning, nor do those that
 * net/net.h and files/watches.h list:
 *
 * - Only calls and spins take processor time, so its clocks and timers ignore computing.
 * - fstat shows the kernel's inode number for a memfd. That number differs from run to run, so a
 *   program that uses it does not repeat. Nor does one that uses std::random_device from a
 *   statically linked C++ library.
 * - A writer that still waits in open does not count as a writer of its FIFO.
 * - In /tmp, /var/tmp, /dev/shm and /run, a server lists only its own files. The real files there
 *   still open by their paths. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_NODE_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_NODE_H

#include "base/bytes.h"
#include "base/map.h"
#include "base/rng.h"
#include "sim/disk/volume.h"
#include "sim/turn/ending.h"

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
  NODE_PROCESSORS = 2, /* the number of processors that the program sees */
  NODE_QUICK_FDS = 1024,
  NODE_CALLS = 480 /* all system calls that we know have lower numbers */
};

#define NODE_MEMORY_BYTES (INT64_C(4) << 30)    /* the memory size that the program sees */
#define NODE_RESIDENT_BYTES (INT64_C(32) << 20) /* the memory that each process seems to use */

/* The virtual clock. It is in a page that the supervisor shares with the program, so that the
 * program can read the time without a stop. */
struct clock {
  int64_t now;
  int64_t wall_offset;
  int64_t reads; /* the clock readings since the last stop */
  /* The readings of any clock, and of the wall clock alone, since the last answer. */
  int64_t readings, wall_readings;
};

struct process {
  pid_t pid;
  int id, group, session; /* as the program sees them */
  int pidfd;
  bool has_ended;
  int status;      /* the status from waitpid, once the process has ended */
  bool is_root;    /* we started this process; a server may have several roots */
  bool is_stopped; /* by a signal such as SIGSTOP */
  /* The wait status of a stop or a SIGCONT that the parent has not waited for yet, or 0. */
  int untold_status;
  struct process *parent; /* NULL once the parent has waited for it */
  struct process *next;

  int64_t started_at, pause; /* for a root that was restarted: see main/restarts.h */

  /* A child inherits these fields. */
  int command;  /* the index of its root among the server's programs */
  char *folder; /* its working folder, without a slash at the end */
  mode_t umask;
  int nice;
  uint64_t processors; /* the affinity mask, with a bit for each processor */

  int64_t used, used_by_children; /* processor time */
  int programs;                   /* how often it has called exec */
  int timers_made;
  int owns_descriptors; /* it has used F_SETOWN, so the kernel may send it SIGIO */
  bool has_stale_files; /* see files/reopen.h */

  /* For shortcuts. */
  /* More mappings of the shared pages: one near the libraries, and one near address 0. */
  long near_pages[2];
  /* Bit 1 is set if descriptor 1 is known to be the node's stdout; bit 2 likewise for stderr. */
  int plain_streams;
  uint64_t
    quick_reads[NODE_QUICK_FDS / 64]; /* a bit for each descriptor whose read needs no stop */
  struct map offered;                 /* the call sites that we have tried to patch */
};

struct futex_wait {
  long address; /* 0: the thread waits at no futex */
  uint32_t bits;
  uint64_t ticket;
  bool is_shared; /* other processes may wake it */
  bool has_key;
  uint64_t key; /* identifies the location in shared memory; 0 in private memory */
};

/* See scheduler/spinning.h. */
struct spin {
  uint64_t state;  /* the hash of its registers */
  int64_t stalled; /* the total time of its stalls; 0 if the thread is not spinning */
  bool is_stepped; /* it is in no cycle, so it runs in single steps */
};

/* The progress of a call that has several requests, such as sendmmsg. */
struct batch {
  unsigned done;
  int64_t began_at;
};

struct content;

/* See files/syncs.c. */
struct disk_wait {
  bool is_waiting;
  int fd;                  /* the program's number of the open file, or -1 */
  struct content *content; /* the file or folder, if it is the node's own */
  struct volume_sync request;
};

struct thread {
  pid_t tid;
  int id; /* the tid that the program sees */
  struct process *process;
  struct user_regs_struct registers;

  /* The thread's current system call. An old call, such as open, appears here as its successor,
   * such as openat, and then `is_old` is set. */
  long number, args[6];
  bool is_old;
  bool is_in_call; /* the thread has stopped before a call that has no answer yet */
  bool is_retry;   /* the current call was tried before */
  bool has_run;    /* the kernel has run that call, or another in its place */
  size_t moved;    /* the bytes that a long read or write has transferred so far */
  struct batch batch;

  /* These fields say what the thread waits for. */
  bool is_parked; /* the thread sleeps until it is woken, or until the deadline */
  int64_t deadline;
  struct futex_wait futex;
  struct bytes watched; /* an array of struct pollfd, with our copies of its descriptors */
  uint64_t tried_at;    /* if not 0, the call is retried once node.resumes exceeds this */
  bool is_signalled;    /* a signal may be pending */
  struct disk_wait sync;
  struct process *holder; /* the child of its vfork, which suspends this thread */
  struct content *fifo;   /* the FIFO that it opens, while it waits for the other end */
  long fifo_fd;           /* its descriptor for that FIFO, or -errno */
  uint64_t seen_signals;  /* the pending signals seen during this call: see signals_look_for_io */

  int64_t used;           /* processor time */
  int64_t stalled_until;  /* the thread does not run before this time */
  bool is_awaiting_input; /* the next message ends that stall */
  int spins;              /* calls in a row that found nothing to do */
  int short_sleeps;       /* tiny sleeps in a row */
  bool is_monitor;        /* the thread is Go's monitor: see scheduler/monitor.h */

  struct spin spin;
  int probes;     /* how often the watchdog may still interrupt it with SIGSTOP */
  bool is_probed; /* the watchdog's SIGSTOP is pending */

  bool is_exiting;
  long clear_tid; /* the address of the futex to wake when the thread ends */
  int child_id;   /* the result of its fork, until we have returned that result */
};

struct traced_node {
  volatile struct clock *clock;
  struct thread **threads; /* oldest first */
  int thread_count;
  struct thread *current; /* the thread that ran last; NULL if it has ended */
  struct process *processes;
  struct process *root; /* the first root that we started; once a root has ended, that root */
  bool is_server;       /* it has sockets in place of stdin and stdout: see net/net.h */
  int next_id;
  uint64_t tries;     /* how often we have tried a call */
  uint64_t resumes;   /* how often we have let a thread run */
  bool must_poll;     /* a descriptor may have become ready */
  uint64_t stalls;    /* see struct turn_head */
  bool is_inspected;  /* see struct turn_head */
  bool must_end_turn; /* ends the turn after a disk call with the outcome DISK_WATCHED */
  struct rng choices; /* the scheduler's random choices */
  struct rng entropy; /* the program's random bits */

  int input_fd, output_fds[2]; /* our ends of its stdin, stdout and stderr */
  ino_t input_inode, output_inodes[2];
  bool has_read_input; /* the program has tried to read stdin, so its runtime has started */
  struct bytes input, output[2];
  /* Lines for the simulator. They are kept apart from stdout, which may end in the middle of a
   * line. */
  struct bytes segments;

  jmp_buf on_failure; /* node_fail jumps here */
  char failure[400];  /* the text of a TURN_NOTE_FAILURE */

  uint64_t stops, calls[NODE_CALLS]; /* for a profile */
};

extern struct traced_node node;

/* Ends the run for a reason, such as "ran out of memory". The supervisor kills the program, and
 * waits for the next turn. */
[[noreturn, gnu::format(printf, 2, 3)]] void node_fail(enum ending code, const char *format, ...);

/* Returns `memory`, the result of an allocation. Calls node_fail if it is NULL. */
void *node_need(void *memory);

/* Extends a buffer by `count` bytes, and returns their address. Calls node_fail if memory runs
 * out. */
char *node_extend(struct bytes *b, size_t count);

enum clock_kind { CLOCK_IS_UNKNOWN, CLOCK_IS_ELAPSED, CLOCK_IS_USED /* processor time */ };
enum clock_kind node_clock_kind(int clock);

/* Returns the time on a clock of elapsed time, in ns. */
int64_t node_time(int clock);

/* Returns the user id that the program sees, which is normally the supervisor's. If root runs a
 * server, the server sees `nobody`, since some servers refuse to run as root. It keeps the rights
 * of root. */
uid_t node_user(void);
/* Returns the group id that the program sees, by the same rule as node_user. */
gid_t node_group(void);

/* Returns the thread with this virtual id (the id that the program sees), or NULL. */
struct thread *node_thread(int id);

/* Returns the process with this virtual id, or NULL. A process that has ended is found until its
 * parent has waited for it. */
struct process *node_process(int id);

/* Returns the id that the program sees for a real pid; 0 for a process outside the node. */
int node_id_of(pid_t pid);

/* Returns the id that the program sees for a real tid, or 0 for a thread outside the node. */
int node_id_of_thread(pid_t tid);

#endif
