/* server.h - starts the programs of a server when its init comes. Beside `node_id` and `node_ids`,
 * that message has these fields, with bytes written as in net/segment.h:
 *
 *   folder        in which the programs start
 *   files         a path and its bytes, another path and its bytes, and so on
 *   environment   all variables, each as NAME=VALUE
 *   programs      commands for /bin/sh */
#ifndef HEARSAY_SUPERVISOR_MAIN_SERVER_H
#define HEARSAY_SUPERVISOR_MAIN_SERVER_H

#include "base/bytes.h"

/* Prepares a run. Only its first start makes the files, since a server may change them. */
void server_reset(void);

/* Takes a message of the simulator: a segment, or the init. */
void server_take(struct slice line);

#endif
