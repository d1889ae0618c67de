/* shutdown.h - asks a server's programs to end, as systemd and Docker do. The simulator times the
 * grace period, and kills the node when it ends. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_SHUTDOWN_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_SHUTDOWN_H

/* Sends SIGTERM to each program, but not to the shell that started it. A process that outlives its
 * program gets SIGTERM when that program ends. */
void shutdown_begin(void);

/* Clears the state of a shutdown. Call this when the programs start again. */
void shutdown_forget(void);

/* If no shutdown has begun, returns 0. Otherwise it reports the end of node.root, sets node.root to
 * another program or to NULL after the last program, and returns 1. */
int shutdown_take_exit(void);

#endif
