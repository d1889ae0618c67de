#include "base/lz.h"

#include "base/hash.h"

#include <stdlib.h>

enum {
  MAX_LITERALS = 128,
  MIN_MATCH = 4,
  MAX_MATCH = MIN_MATCH + 127,
  MAX_DISTANCE = 65535,
  SLOTS = 1 << 16,
  TRIES = 64 /* the most earlier positions that we compare with each new position */
};

struct match {
  size_t length, distance;
};

/* Hash chains of the positions at which the same MIN_MATCH bytes begin. Positions are stored plus
 * one, so that 0 can end a chain. */
struct places {
  size_t newest[SLOTS];
  size_t previous[];
};

static void add_place(struct places *p, struct slice plain, size_t at)
{
  if (at + MIN_MATCH > plain.length)
    return;
  size_t *newest = &p->newest[hash_bytes(plain.data + at, MIN_MATCH, 0) % SLOTS];
  p->previous[at] = *newest;
  *newest = at + 1;
}

static struct match longest_match(const struct places *p, struct slice plain, size_t at)
{
  struct match best = {0, 0};
  size_t place = p->previous[at];
  for (int i = 0; i < TRIES && place != 0 && at - (place - 1) <= MAX_DISTANCE; i++) {
    size_t from = place - 1, length = 0;
    while (length < MAX_MATCH && at + length < plain.length &&
           plain.data[from + length] == plain.data[at + length])
      length++;
    if (length > best.length)
      best = (struct match){length, at - from};
    place = p->previous[from];
  }
  return best;
}

static int append_literals(struct bytes *out, const char *data, size_t count)
{
  for (size_t done = 0; done < count; done += MAX_LITERALS) {
    size_t part = count - done < MAX_LITERALS ? count - done : MAX_LITERALS;
    if (bytes_append_byte(out, (char)(part - 1)) != 0 || bytes_append(out, data + done, part) != 0)
      return -1;
  }
  return 0;
}

static int append_match(struct bytes *out, struct match m)
{
  const unsigned char code[] = {(unsigned char)(MAX_LITERALS + m.length - MIN_MATCH),
                                (unsigned char)m.distance, (unsigned char)(m.distance >> 8)};
  return bytes_append(out, code, sizeof code);
}

int lz_pack(struct slice plain, struct bytes *out)
{
  struct places *places = calloc(1, sizeof *places + plain.length * sizeof(size_t));
  int result = places == nullptr ? -1 : 0;
  size_t written = 0; /* the input before this offset is already encoded in `out` */
  for (size_t at = 0; at < plain.length && result == 0; at++) {
    add_place(places, plain, at);
    struct match m = at < written ? (struct match){0, 0} : longest_match(places, plain, at);
    if (m.length < MIN_MATCH)
      continue;
    if (append_literals(out, plain.data + written, at - written) != 0 || append_match(out, m) != 0)
      result = -1;
    written = at + m.length;
  }
  free(places);
  return result != 0 ? -1 : append_literals(out, plain.data + written, plain.length - written);
}

void lz_unpack(const char *packed, char *out, size_t size_bytes)
{
  const unsigned char *in = (const unsigned char *)packed;
  for (const char *end = out + size_bytes; out < end;) {
    size_t code = *in++;
    if (code < MAX_LITERALS) {
      memcpy(out, in, code + 1);
      in += code + 1;
      out += code + 1;
      continue;
    }
    const char *from = out - (in[0] | in[1] << 8);
    in += 2;
    for (size_t left = code - MAX_LITERALS + MIN_MATCH; left > 0; left--)
      *out++ = *from++; /* byte by byte, since source and target may overlap */
  }
}
