/* call_table.h - the system calls at which a program stops, and the filter that is made from them.
 * An old call that the table lacks goes to the kernel without a stop. A new one fails as on an older
 * kernel. */
#ifndef HEARSAY_SUPERVISOR_MAIN_CALL_TABLE_H
#define HEARSAY_SUPERVISOR_MAIN_CALL_TABLE_H

#include "supervisor/scheduler/schedule.h"

/* Installs the seccomp filter in the calling process. Returns 0, or -1. */
int calls_install_filter(void);

/* Removes the timers, sockets and so on of the last start, whose processes have been freed. */
void calls_restart(void);

/* Runs the handler of the thread's call. Returns as a handler does: see calls/calls.h. */
long call_try(struct thread *t);

enum call_kind call_kind(long number);

/* The name of a call, or its number. It is valid until the next use. */
const char *call_name(long number);

#endif
