/* bytes.h - a growable byte buffer, and a view of bytes somebody else owns. */
#ifndef HEARSAY_BASE_BYTES_H
#define HEARSAY_BASE_BYTES_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Hints for small functions that run for every token of a message. */
#define ALWAYS_INLINE [[gnu::always_inline]] static inline
#define USUALLY(condition) __builtin_expect(condition, 1)

/* A view of bytes. It is valid as long as they are. */
struct slice {
  const char *data;
  size_t length;
};

#define SLICE(literal) ((struct slice){(literal), sizeof(literal) - 1})

static inline struct slice slice_of(const char *zero_terminated)
{
  return (struct slice){zero_terminated, strlen(zero_terminated)};
}

ALWAYS_INLINE int slice_equal(struct slice a, struct slice b)
{
  return a.length == b.length && (a.length == 0 || memcmp(a.data, b.data, a.length) == 0);
}

/* Packs a slice of 1 to 8 bytes into a word, and repeats bytes to fill it. Slices of one length are
 * equal if and only if their words are. */
ALWAYS_INLINE uint64_t slice_word(struct slice s)
{
  const unsigned char *p = (const unsigned char *)s.data;
  uint32_t first, last;
  if (s.length < 4)
    return p[0] * UINT64_C(0x0101010101010000) | (uint64_t)p[s.length / 2] << 8 | p[s.length - 1];
  memcpy(&first, p, 4);
  memcpy(&last, p + s.length - 4, 4);
  return first | (uint64_t)last << 32;
}

/* Byte order, for qsort: both point to a struct slice. */
int slice_compare(const void *left, const void *right);

/* Returns where a word, which is not empty, first is in a text; or the text's length. */
size_t slice_find(struct slice text, struct slice word);

/* A buffer that owns its memory. All zeroes is a valid empty buffer. The data
 * is not zero-terminated, and moves when the buffer grows. */
struct bytes {
  char *data;
  size_t length;
  size_t capacity;
};

/* Frees the memory, and leaves a valid empty buffer. */
void bytes_free(struct bytes *b);

/* Makes room for `extra` more bytes behind the length. Returns 0, or -1 on out of memory, and then
 * the buffer is unchanged. Amortised O(1) a byte. */
[[nodiscard]] int bytes_grow(struct bytes *b, size_t extra);

[[nodiscard]] static inline int bytes_reserve(struct bytes *b, size_t extra)
{
  return extra <= b->capacity - b->length ? 0 : bytes_grow(b, extra);
}

/* Appends bytes. Returns 0; or -1 on out of memory, and then the buffer is unchanged. */
[[nodiscard]] ALWAYS_INLINE int bytes_append(struct bytes *b, const void *data, size_t length)
{
  if (bytes_reserve(b, length) != 0)
    return -1;
  if (length > 0)                              /* an empty buffer has no data */
    memcpy(b->data + b->length, data, length); // NOLINT: there is room, so there are data
  b->length += length;
  return 0;
}

enum { BYTES_SHORT_RUN = 16 };

/* Appends [run, stop) of a text that ends at `end`. The caller has reserved BYTES_SHORT_RUN bytes
 * more than that, so a short run is one move of that size, which is faster than a call of memcpy. */
ALWAYS_INLINE void bytes_put_run(struct bytes *b, const char *run, const char *stop,
                                 const char *end)
{
  if (stop - run <= BYTES_SHORT_RUN && end - run >= BYTES_SHORT_RUN)
    memcpy(b->data + b->length, run, BYTES_SHORT_RUN); // NOLINT: there is room, so there are data
  else
    memcpy(b->data + b->length, run, (size_t)(stop - run)); // NOLINT: the same
  b->length += (size_t)(stop - run);
}

[[nodiscard]] ALWAYS_INLINE int bytes_append_slice(struct bytes *b, struct slice s)
{
  return bytes_append(b, s.data, s.length);
}

[[nodiscard]] static inline int bytes_append_byte(struct bytes *b, char c)
{
  if (b->length == b->capacity && bytes_grow(b, 1) != 0)
    return -1;
  b->data[b->length++] = c; // NOLINT: the same
  return 0;
}

/* Appends text that is formatted as by printf. No argument may point into the buffer. Returns as
 * bytes_append. */
[[gnu::format(printf, 2, 3)]] int bytes_format(struct bytes *b, const char *format, ...);

/* Drops `count` bytes (at most the length) from the front. O(length). */
void bytes_consume(struct bytes *b, size_t count);

/* Reduces the capacity to `keep` bytes, which must hold the content. */
void bytes_shrink(struct bytes *b, size_t keep);

/* Shrinks the buffer if it can, so that one huge message does not keep its memory. */
static inline void bytes_trim(struct bytes *b, size_t keep)
{
  if (b->capacity > keep && b->length <= keep)
    bytes_shrink(b, keep);
}

static inline struct slice bytes_slice(const struct bytes *b)
{
  return (struct slice){b->data, b->length};
}

#endif
