/* requests.h - tells the world's observers what happens to the requests that a Lua node handles,
 * and to the requests that it sends. None of these functions changes the run. */
#ifndef HEARSAY_SIM_MEMBERS_REQUESTS_H
#define HEARSAY_SIM_MEMBERS_REQUESTS_H

#include "node/node_data.h"
#include "sim/member.h"

/* Records that the node sends a message. */
void requests_note_sent(struct member *m, const struct node *n, struct slice dest,
                        struct slice line);

/* Records that the task `handler` is about to handle a request. */
void requests_note_taken(struct member *m, const struct task *handler, struct slice type,
                         struct slice src, int64_t msg_id);

/* Records that the task `handler` has returned nothing for its request. */
void requests_note_empty_return(struct member *m, const struct task *handler, struct slice type);

/* Records that the request for which the task `asker` waits has timed out. */
void requests_note_time_out(struct member *m, const struct task *asker);

/* Records that the node has read a reply. `asker` is the task that waits for the reply, or NULL if
 * no task does. */
void requests_note_reply(struct member *m, const struct node *n, const struct task *asker,
                         int64_t in_reply_to);

#endif
