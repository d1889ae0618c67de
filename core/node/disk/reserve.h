/* reserve.h - keeps some room on the disk in reserve.
 *
 * While a change of the script cannot be stored, only errors leave the node (gate.h). So a node whose
 * disk fills up refuses new changes while those that it has taken still fit, and its reads go on. */
#ifndef HEARSAY_NODE_DISK_RESERVE_H
#define HEARSAY_NODE_DISK_RESERVE_H

#include "node/node_data.h"

/* Whether the disk has no more room than the reserve. It is measured once in each turn. Always false
 * if no file of the node holds the gate, or the platform does not know its free space. */
bool reserve_is_reached(struct node *n);

#endif
