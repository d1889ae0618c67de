/* requests.h - tells the world's observers what happens to the requests of a Lua node: both those
 * that it handles, and those that it sends. None of these functions changes the run. */
#ifndef HEARSAY_SIM_MEMBERS_REQUESTS_H
#define HEARSAY_SIM_MEMBERS_REQUESTS_H

#include "node/node_data.h"
#include "sim/member.h"

/* The node sends a message. */
void requests_note_sent(struct member *m, const struct node *n, struct slice dest,
                        struct slice line);

/* The task `handler` is about to handle a request. */
void requests_note_taken(struct member *m, const struct task *handler, struct slice type,
                         struct slice src, int64_t msg_id);

/* The task `handler` has returned nothing for its request. */
void requests_note_empty_return(struct member *m, const struct task *handler, struct slice type);

/* The request for which `asker` waits has timed out. */
void requests_note_time_out(struct member *m, const struct task *asker);

/* The node has read a reply. `asker` is NULL if no task waits for it. */
void requests_note_reply(struct member *m, const struct node *n, const struct task *asker,
                         int64_t in_reply_to);

#endif
