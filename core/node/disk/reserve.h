/* reserve.h - keeps some room on the disk in reserve.
 *
 * While a change of the script cannot be stored, only errors leave the node (gate.h). So a node whose
 * disk fills up refuses new changes while those that it has taken still fit, and its reads go on.
 *
 * A removal from the store of hearsay.durable frees nothing until the live data has been copied into
 * a new file (lua/hearsay/durable/room.lua). So the reserve also covers that copy, and a store can
 * hold live data up to about 45% of its disk. Removals may use the reserve. */
#ifndef HEARSAY_NODE_DISK_RESERVE_H
#define HEARSAY_NODE_DISK_RESERVE_H

#include "node/node_data.h"

/* Whether the disk has no more room than the reserve. It is measured once in each turn. Always false
 * if no file of the node holds the gate, or the platform does not know its free space. */
bool reserve_is_reached(struct node *n);

/* Makes the next question measure the disk, although this turn has done so. */
void reserve_measure_again(struct node *n);

/* The free space that removals and compactions leave, so that an object can still be emptied; and
 * the space that this takes. */
enum { RESERVE_REMOVAL_BYTES = 32 << 10, RESERVE_CLEAR_BYTES = 8 << 10 };

/* Whether the disk has at least this much free space, whatever the reserve. */
bool reserve_has_room(struct node *n, uint64_t bytes);

/* --- the store, which must be open ---------------------------------------------------------- */

/* Notes what the objects that compact themselves have stored besides their live data. Only a store
 * with such objects gets a reserve for its copy. */
void reserve_note_waste(struct node *n, uint64_t waste_bytes);

/* Whether the store might reach the reserve if it writes pieces of this length. */
bool reserve_is_near(struct node *n, uint64_t piece_bytes);

/* Whether the store has reached the reserve, and a new file with only its live data both fits and
 * is worth the copy. */
bool reserve_must_squeeze(struct node *n);

/* Whether an object of this size can be copied in the background, without reaching the reserve. */
bool reserve_can_compact(struct node *n, uint64_t object_bytes);

#endif
