/* processor.h - all that depends on the processor. x86_64.c and aarch64.c implement it, and the
 * Makefile chooses one. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_PROCESSOR_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_PROCESSOR_H

#include "sim/supervisor/tracee/node.h"

/* The layout of the shared pages. Our code comes first. At these offsets follow struct clock, a
 * buffer for the arguments of injected calls (see shared_pages_lend), and struct shortcuts. */
enum {
  PROCESSOR_CLOCK_AT = 4096,
  PROCESSOR_LENT_AT = 8192,
  PROCESSOR_SHORTCUTS_AT = 12288,
  PROCESSOR_SHARED_BYTES = 24576
};

/* Returns the address of the shared pages in the program. */
long processor_shared_address(void);

struct processor_traits {
  const char *features;                 /* a line of /proc/cpuinfo */
  uint64_t hidden_hwcap, hidden_hwcap2; /* features that a program must not find: see auxv.h */
  bool needs_smaps;                     /* some programs do not start without /proc/self/smaps */
  /* The register set that holds the thread pointer, or 0 if a general register holds it. */
  uint32_t thread_pointer_set;
};

extern const struct processor_traits processor_traits;

enum { SHORTCUTS_BUDGET = 64, SHORTCUTS_WAITERS = 64, SHORTCUTS_OUTPUT_BYTES = 4096 };
enum { SHORTCUTS_POLLS = 8 }; /* epoll with a time-out of 0 needs no stop */
enum { PROCESSOR_SLEEP_NS = 20000 };

/* The data that our code in the program reads and updates when it handles a call without a stop:
 * see scheduler/shortcuts.h. */
struct shortcuts {
  int64_t budget; /* calls until the next stop */
  int64_t pid, tid;
  int64_t allowed; /* bit 0: wake-ups; bit 1: stdout; bit 2: stderr; bit 3: SHORTCUTS_POLLS */
  int64_t saved[3];
  uint64_t woken; /* a bit for each of `waiters` */
  uint64_t output_bytes[2];
  long waiters[SHORTCUTS_WAITERS]; /* the futexes at which threads wait, oldest first; then 0 */
  char output[2][SHORTCUTS_OUTPUT_BYTES];
  int64_t
    short_sleeps; /* the sleeps of PROCESSOR_SLEEP_NS that need no stop, if it woke no thread */
  uint64_t quick_reads[NODE_QUICK_FDS / 64]; /* see struct process */
};

/* --- calls -------------------------------------------------------------- */

/* Returns the AUDIT_ARCH of the calls that the filter allows. */
uint32_t processor_architecture(void);

/* Maps an old call, such as open, to its successor, such as openat. Returns any other number
 * unchanged. */
long processor_successor(long number);

/* Reads the registers of a stopped thread, and its call. */
void processor_read_call(struct thread *t);

/* Replaces the call of a thread. t->registers stay as they were. */
void processor_set_call(const struct thread *t, long number, const long args[6]);

/* After the kernel has run a call, sends the thread back to the instruction of its own call. */
void processor_repeat_call(const struct thread *t);

/* Returns the result of a call that has just ended. */
long processor_result(const struct thread *t);

/* Restores t->registers, and makes the call return `result`. If the kernel has not run the call
 * yet, it skips the call. */
void processor_answer(struct thread *t, long result);

/* Returns a hash of a stopped thread's general registers. */
uint64_t processor_hash_registers(const struct thread *t);
/* Returns a hash of a stopped thread's floating-point and vector registers. */
uint64_t processor_hash_vectors(const struct thread *t);

/* Emulates the next instruction of a stopped thread if a single step would change its effect.
 * Returns whether it has. Call it before each step. */
int processor_emulate_step(const struct thread *t);

/* Returns the argument of clone that points to the child's tid. Its position depends on the
 * processor. */
long processor_child_tid(const struct thread *t);

/* --- a new program ------------------------------------------------------ */

bool processor_is_supported(const struct thread *t);
long processor_next_instruction(const struct thread *t);
long processor_stack(const struct thread *t);

/* Returns a word of machine code that makes a system call and then hits a breakpoint. */
long processor_call_and_break(void);

/* Returns the code for the first shared page: it replaces the vDSO, and takes shortcuts. */
struct slice processor_code(void);

/* Returns the offset in that code for a symbol of the vDSO, or -1. */
long processor_function(const char *symbol);

/* Returns the address that seccomp sees when a shortcut makes a call itself. */
uint64_t processor_direct_call(void);

/* Returns the extra mmap flags for mapping the shared pages as p->near_pages[which], or -1 if no
 * shortcut needs that mapping. */
long processor_near_flags(int which);

/* Sends the thread's present call through the shortcuts from now on, if the instruction before it is
 * a known one. `shared` is our address of the shared pages. */
void processor_patch(const struct thread *t, char *shared);

/* --- instructions that tell the time or give random bits ---------------- */

/* Sets the traps that children inherit. A trapped instruction raises SIGSEGV. Returns 0, or -1. */
[[nodiscard]] int processor_trap_instructions(void);

/* Returns whether this kernel can trap the processor's counter. If not, a program can read real
 * time. */
bool processor_can_trap_counter(void);

/* Renews the settings that exec has cleared. `inject` makes a call in the thread. */
void processor_trap_again(struct thread *t, long (*inject)(struct thread *, long, const long[6]));

/* Keeps the libraries that a program has just loaded from using the processor's random-number
 * instructions. */
void processor_hide_random_bits(const struct thread *t);

/* Emulates the instruction at which a thread got SIGSEGV. Returns 1, or 0 if it is not an
 * instruction that we trap. */
int processor_emulate(struct thread *t);

#endif
