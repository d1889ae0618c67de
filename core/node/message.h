/* message.h - sends the messages of a node, through its output gate (gate.h). */
#ifndef HEARSAY_NODE_MESSAGE_H
#define HEARSAY_NODE_MESSAGE_H

#include "node/output.h"
#include "script/value.h"

/* Sends the table at index `body`. Adds `field`, which is "msg_id", "in_reply_to" or empty. Returns
 * 0; or -1 with `e` filled before init, for an invalid body, and when too much output is
 * pending. */
[[nodiscard]] int message_send(struct node *n, lua_State *L, struct slice dest, int body,
                               struct slice field, int64_t value, struct error *e);

/* Sends an error reply. `src` is this node's id, or before init the name that the sender used. On
 * out of memory it logs that the reply is lost. */
void message_send_error(struct node *n, struct slice src, struct slice dest, int64_t in_reply_to,
                        int64_t code, struct slice text);

/* Sets the node's id. Returns 0, or -1 on out of memory and for invalid UTF-8. */
[[nodiscard]] int message_set_id(struct node *n, struct slice id);

#endif
