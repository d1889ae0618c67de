/* inject.h - makes system calls in a stopped thread. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_INJECT_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_INJECT_H

#include "sim/supervisor/tracee/node.h"

/* Lets the kernel finish the thread's call, which must not block. Returns its result. */
long inject_finish_call(struct thread *t);

/* Runs another system call in place of the thread's own call, and returns its result. More calls
 * may be injected. Afterwards the caller must either answer the thread, which restores its
 * registers, or call inject_rewind. */
long inject_call(struct thread *t, long number, const long args[6]);

/* If calls were injected, takes the thread back to the stop before its own call. */
void inject_rewind(struct thread *t);

/* Runs a system call in a newly loaded program, and returns its result. The caller must have
 * written the code of processor_call_and_break at the program's next instruction. */
long inject_at_entry(struct thread *t, long number, const long args[6]);

#endif
