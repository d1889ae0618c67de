/* requests.h - tells the world's observers what happens to the requests that a Lua node handles,
 * and to the requests that it sends. None of these functions changes the run. */
#ifndef HEARSAY_SIM_MEMBERS_REQUESTS_H
#define HEARSAY_SIM_MEMBERS_REQUESTS_H

#include "node/node_data.h"
#include "sim/member.h"

/* Records that the node sends a message. */
void requests_note_sent(struct member *m, const struct node *n, struct slice dest,
                        struct slice line);

/* Takes an event of the node. */
void requests_note(struct member *m, const struct node *n, const struct node_event *event);

/* Answers a line for a draining node with error 11, if a client has sent it and it is not
 * live_stop. Returns whether the line was such a line, which the node must not get. */
bool requests_refuse(struct member *m, struct slice line);

#endif
