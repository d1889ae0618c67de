/* envelope.h - the sender, receiver and body of a message, checked by Maelstrom's rules:
 *
 *   {"id":12, "src":"c1", "dest":"n1", "body":{"type":"echo", "msg_id":1, ..}}
 *
 * The only other field allowed is an integer `id`. A missing or null body counts as empty. */
#ifndef HEARSAY_WIRE_ENVELOPE_H
#define HEARSAY_WIRE_ENVELOPE_H

#include "base/bytes.h"
#include "base/error.h"

#include <stdint.h>

/* The slices are valid until the next line is read. A missing string has no data. */
struct envelope {
  struct slice src, dest;
  struct slice body;        /* text of the object, in the line */
  int has_msg_id, is_reply; /* whether the body has an integer for each of the next two */
  int64_t msg_id, in_reply_to;
  bool has_id; /* whether the envelope has an `id` that fits into the next field */
  int64_t id;
  struct bytes names; /* private: decoded strings */
};

/* Reads a line into an envelope, which starts as all zeroes. Returns 0, or -1 with the reason in
 * `why`. Even then it fills in the fields that it could read, for an error reply. O(length). */
[[nodiscard]] int envelope_read(struct envelope *e, struct slice line, struct error *why);

/* After envelope_read has failed on a line: also finds `src`, `dest` and `msg_id` behind a value
 * that cannot be read, such as half a surrogate pair. O(length). */
void envelope_salvage(struct envelope *e, struct slice line);

void envelope_free(struct envelope *e);

/* Appends a line with its newline: {"src":..,"dest":..,"body":..}. The body is the text of an
 * object without newlines. Returns as json_write.h says. */
int envelope_write(struct bytes *out, struct slice src, struct slice dest, struct slice body);

#endif
