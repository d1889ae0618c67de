/* turns.h - a supervisor's side of the turn protocol (sim/turn/turn.h). */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_TURNS_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_TURNS_H

/* Answers turns until the simulator closes its pipe. `words` are the program and its arguments.
 * Unless `profile` is NULL, each kill appends our memory, the stops and the calls to that file. */
void turns_serve(int from, int to, char **words, const char *profile);

#endif
