/* reserve.h - keeps some room on the disk in reserve.
 *
 * While a change of the script cannot be stored, only errors leave the node (gate.h). So a node whose
 * disk fills up refuses new changes while those that it has taken still fit, and its reads go on.
 *
 * A removal from the store of hearsay.durable frees nothing until two copies have been made: the
 * object writes its keys again, and the file is then written again without the old ones. So the
 * reserve also covers both copies, and a store can hold live data up to about 30% of its disk.
 * Removals may use the reserve. */
#ifndef HEARSAY_NODE_DISK_RESERVE_H
#define HEARSAY_NODE_DISK_RESERVE_H

#include "node/node_data.h"

/* Whether the disk has no more room than the reserve. It is measured once in each turn. Always false
 * if no file of the node holds the gate, or the platform does not know its free space. */
bool reserve_is_reached(struct node *n);

/* The free space that removals and compactions leave, so that an object can still be emptied; and
 * the space that this takes. */
enum { RESERVE_REMOVAL_BYTES = 32 << 10, RESERVE_CLEAR_BYTES = 8 << 10 };

/* Whether the disk has at least this much free space, whatever the reserve. */
bool reserve_has_room(struct node *n, uint64_t bytes);

/* --- the store, which must be open ---------------------------------------------------------- */

/* Notes the sizes of the objects that compact themselves. `copy_bytes` is what their compactions
 * would still write. `waste_bytes` is what they have stored besides their live data, including the
 * copies under way. */
void reserve_note_store(struct node *n, uint64_t copy_bytes, uint64_t waste_bytes);

/* Whether the reserve is so near that even a little waste is worth a compaction. */
bool reserve_is_near(struct node *n);

/* Whether the disk has room for both copies, if an object of these sizes is compacted now. */
bool reserve_can_compact(struct node *n, uint64_t live_bytes, uint64_t waste_bytes);

#endif
