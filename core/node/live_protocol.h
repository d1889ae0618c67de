/* live_protocol.h - the version of all that passes between a live host and a script's node, besides
 * Maelstrom's protocol: the declarations, the pokes, and the requests that begin with "live_".
 *
 * An upgrade replaces the executable under a host that keeps running, so --restart may start a node
 * of another release. If the two speak different versions, the host would miss the node's outages,
 * and call it ready. So the host passes its version in MEASURES_VARIABLE, and a node refuses to start
 * under another one. Raise the version whenever either side would misread the other. */
#ifndef HEARSAY_NODE_LIVE_PROTOCOL_H
#define HEARSAY_NODE_LIVE_PROTOCOL_H

#define LIVE_PROTOCOL "2"

#define LIVE_PROTOCOL_REFUSAL \
  "the live host and its node are of different releases. Restart the host, with the same release " \
  "for both"

#endif
