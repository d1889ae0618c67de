/* shutdown.h - asks a server's programs to end, as systemd and Docker do. The simulator
 * keeps the grace period, and kills the node after it. */
#ifndef HEARSAY_SUPERVISOR_MAIN_SHUTDOWN_H
#define HEARSAY_SUPERVISOR_MAIN_SHUTDOWN_H

/* Sends SIGTERM to each program. The shell that has started one gets none. A process that outlives
 * its program gets it then. */
void shutdown_begin(void);

/* The programs start anew. */
void shutdown_forget(void);

/* Reports the end of node.root during a shutdown. Returns whether one has begun. Then node.root is
 * another program, or NULL after the last one. */
int shutdown_take_exit(void);

#endif
