/* exits.h - reports the end of a process. The simulator judges it (lua/sim/verdict/exits.lua). */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_EXITS_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_EXITS_H

#include "sim/turn/turn.h"

/* Adds a TURN_NOTE_EXIT for a program that we have started. `status` is that of waitpid. */
void exits_report(int status, enum turn_sequel sequel);

/* Adds a TURN_NOTE_CRASH for any other process, if it has crashed. */
void exits_report_child(int status);

#endif
