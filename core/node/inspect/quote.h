/* quote.h - quotes a script's string so that it is safe to print. */
#ifndef HEARSAY_NODE_INSPECT_QUOTE_H
#define HEARSAY_NODE_INSPECT_QUOTE_H

#include "base/bytes.h"

/* Appends the start of a string, in quotes. Bytes that are not printable UTF-8 become \xFF and so
 * on. Returns 0, or -1 on out of memory. */
[[nodiscard]] int quote_text(struct slice text, struct bytes *to);

#endif
