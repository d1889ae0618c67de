/* utf8.h - validates UTF-8, and finds the bytes that a JSON string must escape. */
#ifndef HEARSAY_WIRE_UTF8_H
#define HEARSAY_WIRE_UTF8_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* The length (2, 3 or 4) of the well-formed sequence beyond ASCII at `text`, or 0: a stray or
 * missing continuation byte, an overlong form, a surrogate, or a code point above U+10FFFF (Unicode
 * 15, table 3-7). Needs text < end. */
size_t utf8_sequence(const char *text, const char *end);

/* The code point of a well-formed sequence of three bytes. */
static inline unsigned utf8_code_of_three(const char *p)
{
  return ((unsigned)p[0] & 0x0f) << 12 | ((unsigned)p[1] & 0x3f) << 6 | ((unsigned)p[2] & 0x3f);
}

/* The length of the character at `text`, if a terminal shows it and does not obey it; or 0 for bad
 * UTF-8, a control character, or one that reorders the text after it. Needs text < end. */
size_t utf8_printable(const char *text, const char *end);

/* Writes a code point (at most 4 bytes) and returns its length. */
size_t utf8_encode(char *out, uint32_t code_point);

/* The part of utf8_text_end for text beyond ASCII. */
const char *utf8_mixed_end(const char *p, const char *end);

/* Whether a byte is ASCII that a JSON string carries as it is. */
static inline int utf8_is_plain(char byte)
{
  unsigned char c = (unsigned char)byte;
  return c >= 0x20 && c < 0x80 && c != '"' && c != '\\';
}

/* Tests eight bytes at once. The lowest set bit of the result is in the first byte that is not
 * plain; 0 means that all are plain ("Determine if a word has a byte less than n", in S. E.
 * Anderson's "Bit Twiddling Hacks"). A byte above 0x7f sets the top bit in one of the terms. */
static inline uint64_t utf8_special(uint64_t x)
{
  const uint64_t ones = 0x0101010101010101u;
  const uint64_t control_or_quote = (x ^ (ones * 2)) - ones * 0x21; /* XOR maps '"' to 0x20 */
  const uint64_t backslash = (x ^ (ones * '\\')) - ones;
  return (control_or_quote | backslash) & (ones * 0x80);
}

/* The first byte in [p, end) that is not plain, or end. */
static inline const char *utf8_plain_end(const char *p, const char *end)
{
  for (; end - p >= 8; p += 8) {
    uint64_t x;
    memcpy(&x, p, 8);
    x = utf8_special(x);
    if (x == 0)
      continue;
#if defined(__BYTE_ORDER__) && __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
    return p + __builtin_ctzll(x) / 8;
#else
    break;
#endif
  }
  while (p < end && utf8_is_plain(*p))
    p++;
  return p;
}

/* The first byte in [p, end) that a JSON string cannot carry as it is, or end: a quote, a
 * backslash, a control character, or the beginning of bad UTF-8. */
static inline const char *utf8_text_end(const char *p, const char *end)
{
  p = utf8_plain_end(p, end);
  return p == end || (unsigned char)*p < 0x80 ? p : utf8_mixed_end(p, end);
}

/* Whether a text is well-formed UTF-8. */
static inline bool utf8_is_valid(const char *text, size_t length)
{
  const char *p = text, *end = text + length;
  /* utf8_text_end also stops at the ASCII characters that JSON escapes. */
  while ((p = utf8_text_end(p, end)) < end && (unsigned char)*p < 0x80)
    p++;
  return p == end;
}

#endif
