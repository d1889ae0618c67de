/* receive.h - what comes to a node: a line becomes a message, and that goes to its handler, or to
 * the task that waits for a reply. */
#ifndef HEARSAY_NODE_RECEIVE_H
#define HEARSAY_NODE_RECEIVE_H

#include "node/node_data.h"

/* Handles n->line. */
void receive_line(struct node *n);

/* Refuses n->line: logs the reason, and sends an error reply if the line names its sender. */
void receive_refuse(struct node *n, int64_t code, const char *text);

#endif
