/* shutdown.h - asks a server's programs to end, as systemd and Docker do. Their exits are then
 * expected. The simulator keeps the grace period, and kills the node after it. */
#ifndef HEARSAY_SUPERVISOR_MAIN_SHUTDOWN_H
#define HEARSAY_SUPERVISOR_MAIN_SHUTDOWN_H

/* Sends SIGTERM to each program. The shell that has started one gets none. */
void shutdown_begin(void);

/* The programs start anew. */
void shutdown_forget(void);

/* Takes the end of node.root if it is expected, which a memory fault never is. Returns whether it
 * was. Then node.root is another program, or NULL after the last one. */
int shutdown_take_exit(void);

#endif
