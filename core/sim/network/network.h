/* network.h - the simulated network, which behaves as Maelstrom's.
 *
 * Latency is drawn when a message is sent; there is none to or from a client. Without latency a
 * message still takes a moment, as in the pipes between processes. Otherwise two nodes could never
 * read a key before either has written it. Each receiver takes the earliest message off its queue
 * and waits for it, and one that comes meanwhile waits behind it, even if it is due sooner. A
 * partition drops a message when the receiver takes it up. */
#ifndef HEARSAY_SIM_NETWORK_NETWORK_H
#define HEARSAY_SIM_NETWORK_NETWORK_H

#include "sim/network/latency.h"
#include "sim/network/network_data.h"
#include "sim/network/network_faults.h"

void network_init(struct network *n, struct schedule *schedule,
                  const struct network_options *options);
void network_free(struct network *n);

/* Adds an endpoint with a new name. `deliver` gets its lines, without newline. Returns NULL on out
 * of memory. */
struct endpoint *network_add(struct network *n, enum endpoint_kind kind, struct slice name,
                             void (*deliver)(void *ctx, struct slice line), void *ctx);

/* NULL when there is none of that name. */
struct endpoint *network_find(const struct network *n, struct slice name);

/* Sends a line (its newline is dropped). Returns 0, or -1 on out of memory. */
[[nodiscard]] int network_send(struct network *n, struct endpoint *src, struct endpoint *dest,
                               struct slice line);

/* Makes an intercepted message due now. Returns as network_send. */
int network_put_back(struct endpoint *src, struct endpoint *dest, uint64_t id, struct slice line);

/* Closes the endpoint of a node that is killed, or opens it again. Messages that have not left a
 * killed node are lost. */
void network_set_closed(struct endpoint *e, int is_closed);

/* Delivers the backlog of a node that has restarted: up to 10 messages that came while it was down.
 * Only a network with the option `is_maelstroms` keeps any. */
void network_redeliver(struct endpoint *e);

/* Only tells the measures that a node was killed or has started. */
void network_note_change(const struct endpoint *e);

/* Pauses or resumes an endpoint. Its messages wait meanwhile. */
void network_pause(struct endpoint *e, int is_paused);

/* Sets how fast an endpoint sends; 0 for no limit. If one limit replaces another, the messages that
 * wait in its queue leave at the new speed. */
void network_set_bandwidth(struct endpoint *e, double bytes_per_us);

/* Returns the hops of a message that is sent now, or 0 unless it is between nodes. See
 * NETWORK_LONG_CHAIN. */
uint64_t network_hops(const struct endpoint *src, const struct endpoint *dest);

#endif
