/* content.h - looks at what a message says, for the observers that find message storms. Each
 * function takes a whole line, with its src, dest and body. */
#ifndef HEARSAY_SIM_OBSERVERS_CONTENT_H
#define HEARSAY_SIM_OBSERVERS_CONTENT_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/hash.h"

#include <stdint.h>

/* A message costs about as much to simulate as this many of its bytes. */
constexpr uint64_t CONTENT_UNIT_BYTES = 128;

/* Returns the weight of a message, which is 1 for a short one, and grows with its length. */
static inline uint64_t content_weight(struct slice line)
{
  return 1 + line.length / CONTENT_UNIT_BYTES;
}

/* Returns a hash of the fields of the body, in any order. It leaves out msg_id and in_reply_to,
 * which differ between the copies of a message. O(length). */
uint64_t content_hash(struct slice line);

/* Makes that hash differ from link to link. */
static inline uint64_t content_on_link(uint64_t hash, uint64_t link)
{
  return hash ^ hash_u64(link);
}

/* Returns whether the body has an in_reply_to that is not null. O(length). */
bool content_is_reply(struct slice line);

/* Writes the type of the body as JSON, such as "gossip" with its quotes, or null without a type. */
void content_type(struct slice line, struct error *out);

/* Writes a line as a zero-terminated text of less than `size` bytes. A longer line gets the sizes
 * of its body's long fields in their place, as in {"values":"<5120 bytes>"}, and loses the fields
 * for which there is no room. So the text is JSON, and has the type wherever the body has it. A
 * line that is no message is cut. */
void content_abridge(struct slice line, char *out, size_t size);

#endif
