/* message.h - what a node sends. */
#ifndef HEARSAY_NODE_MESSAGE_H
#define HEARSAY_NODE_MESSAGE_H

#include "node/node_data.h"
#include "script/value.h"

/* The codes of Maelstrom that the host sends. lua/hearsay/errors.lua has all of them. */
enum { ERROR_TEMPORARILY_UNAVAILABLE = 11, ERROR_MALFORMED_REQUEST = 12, ERROR_CRASH = 13 };

/* Sends the table at `body` of L. A request or a reply gets one field more, which the script must
 * not set itself: "msg_id" or "in_reply_to"; for others `field` is empty. Returns 0, or -1 with `e`
 * filled: the node has no id yet, the table is no body, or too much waits to be taken. */
int message_send(struct node *n, lua_State *L, struct slice dest, int body, struct slice field,
                 int64_t value, struct error *e);

/* Sends an error reply. `src` is this node, or before init the name that the sender used. Only out
 * of memory can stop it, and then the diagnostics say so. */
void message_send_error(struct node *n, struct slice src, struct slice dest, int64_t in_reply_to,
                        int64_t code, struct slice text);

/* The node is `id` from here on. Returns 0; or -1 on out of memory, or when the id is no UTF-8, and
 * then nothing has changed. */
int message_set_id(struct node *n, struct slice id);

#endif
