/* processor.h - all that depends on the processor. x86_64.c and aarch64.c implement it, and the
 * Makefile chooses one. */
#ifndef HEARSAY_SUPERVISOR_TRACEE_PROCESSOR_H
#define HEARSAY_SUPERVISOR_TRACEE_PROCESSOR_H

#include "supervisor/tracee/node.h"

/* The shared pages have our code, and at these offsets struct clock, a path that we lend, and struct
 * shortcuts. */
enum {
  PROCESSOR_CLOCK_AT = 4096,
  PROCESSOR_LENT_AT = 8192,
  PROCESSOR_SHORTCUTS_AT = 12288,
  PROCESSOR_SHARED_BYTES = 24576
};

/* Their address in the program. */
long processor_shared_address(void);

struct processor_traits {
  const char *features;                 /* a line of /proc/cpuinfo */
  uint64_t hidden_hwcap, hidden_hwcap2; /* features that a program must not find: see auxv.h */
  int needs_smaps;                      /* some programs do not start without that file of /proc */
  uint32_t thread_pointer_set; /* the register set with it; 0 if it is a general register */
};

extern const struct processor_traits processor_traits;

enum { SHORTCUTS_BUDGET = 64, SHORTCUTS_WAITERS = 64, SHORTCUTS_OUTPUT_BYTES = 4096 };
enum { SHORTCUTS_POLLS = 8 }; /* epoll without a time-out needs no stop */
enum { PROCESSOR_SLEEP_NS = 20000 };

/* What our code in the program reads and notes in place of a stop: see
 * scheduler/shortcuts.h. */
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
    short_sleeps; /* how many of PROCESSOR_SLEEP_NS the thread may take, unless it has woken another */
  uint64_t quick_reads[NODE_QUICK_FDS / 64]; /* see struct process */
};

/* --- calls -------------------------------------------------------------- */

/* The AUDIT_ARCH of the calls that the filter allows. */
uint32_t processor_architecture(void);

/* The successor of an old call that only this processor has, or else the number itself. */
long processor_successor(long number);

/* Reads the registers of a stopped thread, and its call. */
void processor_read_call(struct thread *t);

/* Replaces the call of a thread. t->registers stay as they were. */
void processor_set_call(const struct thread *t, long number, const long args[6]);

/* After the kernel has run a call, sends the thread back to the instruction of its own call. */
void processor_repeat_call(const struct thread *t);

/* The result of a call that has just ended. */
long processor_result(const struct thread *t);

/* Restores t->registers, with a result. If the kernel has not run the call yet, it never will. */
void processor_answer(struct thread *t, long result);

/* Hashes of a stopped thread's general registers, and of all others. */
uint64_t processor_hash_registers(const struct thread *t);
uint64_t processor_hash_vectors(const struct thread *t);

/* Emulates the next instruction of a stopped thread if a single step would change its effect.
 * Returns whether it has. Call it before each step. */
int processor_emulate_step(const struct thread *t);

/* The argument of clone that has the address of the child's tid. */
long processor_child_tid(const struct thread *t);

/* --- a new program ------------------------------------------------------ */

int processor_is_supported(const struct thread *t);
long processor_next_instruction(const struct thread *t);
long processor_stack(const struct thread *t);

/* A word of code: a system call, and then a breakpoint. */
long processor_call_and_break(void);

/* The code for the first shared page: it replaces the vDSO, and takes shortcuts. */
struct slice processor_code(void);

/* The offset in that code for a symbol of the vDSO, or -1. */
long processor_function(const char *symbol);

/* The address that seccomp sees when a shortcut makes a call itself. */
uint64_t processor_direct_call(void);

/* The flags of mmap for the shared pages as p->near_pages[which]; -1 if no shortcut needs them. */
long processor_near_flags(int which);

/* Sends the thread's present call through the shortcuts from now on, if the instruction before it is
 * a known one. `shared` is our address of the shared pages. */
void processor_patch(const struct thread *t, char *shared);

/* --- instructions that tell the time or give random bits ---------------- */

/* Sets the traps that children inherit. A trapped instruction raises SIGSEGV. Returns 0, or -1. */
int processor_trap_instructions(void);

/* Whether this kernel can trap the processor's counter. If not, a program can read real time. */
int processor_can_trap_counter(void);

/* Renews the settings that exec has cleared. `inject` makes a call in the thread. */
void processor_trap_again(struct thread *t, long (*inject)(struct thread *, long, const long[6]));

/* Keeps the libraries that a program has just loaded from the processor's random bits. */
void processor_hide_random_bits(const struct thread *t);

/* Emulates the instruction at which a thread has got SIGSEGV. Returns 0 if it is none of them. */
int processor_emulate(struct thread *t);

#endif
