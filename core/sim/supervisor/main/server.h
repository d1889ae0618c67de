/* server.h - starts the programs of a server when its init comes: see orders.h. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_SERVER_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_SERVER_H

#include "base/bytes.h"

/* Prepares a run. Only the first start in a run creates the server's files, since the server may
 * change them afterwards. */
void server_reset(void);

/* Takes a message of the simulator: a segment, an order, or a request for a client program. */
void server_take(struct slice line);

/* Until the set-up ends, tells the simulator on which ports the node listens. */
void server_note_ports(void);

/* Handles the end of node.root. Returns 1 if the node goes on, since that program starts again. */
int server_take_exit(void);

/* Returns whether the shell of a server has ended because it could not find or run a command. */
bool server_lacks_command(void);

#endif
