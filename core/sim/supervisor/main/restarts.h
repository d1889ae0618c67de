/* restarts.h - starts a server's program again when it has ended, as systemd does. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_RESTARTS_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_RESTARTS_H

#include "sim/supervisor/main/launch.h"

/* Replaces node.root, which has ended, and kills the processes that it has left. The new program
 * waits 100 ms. That doubles, up to 1.6 s, while it keeps ending within a second. */
void restarts_replace_root(const struct launch *how);

/* Returns whether node.root has succeeded and left a process behind, as a daemon does. */
bool restarts_is_daemon(void);

#endif
