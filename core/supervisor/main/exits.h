/* exits.h - reports the end of a program. The simulator judges it (lua/sim/verdict/exits.lua). */
#ifndef HEARSAY_SUPERVISOR_MAIN_EXITS_H
#define HEARSAY_SUPERVISOR_MAIN_EXITS_H

/* Adds a TURN_NOTE_EXIT for a status of waitpid. */
void exits_report(int status, int is_restarted);

#endif
