/* call_table.h - the system calls at which a program stops, and the seccomp filter that is built
 * from them. A call that the table lacks goes to the kernel without a stop if its number is below
 * FIRST_NEW_CALL. Otherwise it fails as on an older kernel. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_CALL_TABLE_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_CALL_TABLE_H

#include "sim/supervisor/scheduler/schedule.h"

/* Installs the seccomp filter in the calling process. Returns 0, or -1. */
[[nodiscard]] int calls_install_filter(void);

/* Removes the timers, sockets and so on of the last start, whose processes have been freed. */
void calls_restart(void);

/* Runs the handler of the thread's call, and returns its result: see calls/calls.h. */
long call_try(struct thread *t);

enum call_kind call_kind(long number);

/* Returns the name of a call, or its number. It is valid until the next use. */
const char *call_name(long number);

#endif
