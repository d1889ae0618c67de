/* shape.h - distinguishes messages without knowing their protocol.
 *
 * The shape of a message is a hash of its kind, the names of its fields, and which fields are true
 * or a non-empty list. A long string without spaces is treated as an opaque payload, such as a
 * library's bytes in Base64. The approximate size and the first characters of a payload are part of
 * the shape too, unless the message has a field "kind". */
#ifndef HEARSAY_SIM_NETWORK_SHAPE_H
#define HEARSAY_SIM_NETWORK_SHAPE_H

#include "base/bytes.h"

#include <stdint.h>

struct shape {
  uint64_t hash;
  struct slice kind; /* the field "kind" of the body, or else "type"; empty if it has neither */
};

/* Returns the shape of the message in a line. The shape's `kind` points into the line. */
struct shape shape_of(struct slice line);

#endif
