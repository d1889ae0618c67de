/* output.h - the last step of a message, after the output gate, and the text of error replies. */
#ifndef HEARSAY_NODE_OUTPUT_H
#define HEARSAY_NODE_OUTPUT_H

#include "node/node_data.h"

/* The codes of Maelstrom that the host sends. lua/hearsay/codes.lua has all of them. */
enum { ERROR_TEMPORARILY_UNAVAILABLE = 11, ERROR_MALFORMED_REQUEST = 12, ERROR_CRASH = 13 };

/* Hands a line to the platform. Returns 0, or -1 on out of memory. */
[[nodiscard]] static inline int output_transmit(struct node *n, struct slice dest,
                                                struct slice line)
{
  if (n->trace != nullptr)
    n->trace(n->trace_ctx, true, line);
  n->sent_count++;
  return n->platform.vtable->send(n->platform.ctx, dest, line);
}

/* Replaces the node's buffer `out` by the line of an error reply. Returns 0, or -1 on out of
 * memory. */
[[nodiscard]] int output_write_error(struct node *n, struct slice src, struct slice dest,
                                     int64_t in_reply_to, int64_t code, struct slice text);

/* Returns the text for an error reply about a failure that the script has not handled. On real
 * machines that is a fixed text, since `text` may have secrets and paths. The caller logs `text`. */
struct slice output_crash_text(const struct node *n, struct slice text);

#endif
