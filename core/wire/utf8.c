#include "wire/utf8.h"

size_t utf8_sequence(const char *text, const char *end)
{
  static const uint32_t least[] = {[2] = 0x80, [3] = 0x800, [4] = 0x10000}; /* by length */
  const unsigned char *p = (const unsigned char *)text;
  const size_t length = *p < 0xe0 ? 2 : *p < 0xf0 ? 3 : 4;
  if (*p < 0xc0 || *p >= 0xf8 || (size_t)(end - text) < length)
    return 0;
  uint32_t c = *p & (0x7fu >> length);
  for (size_t i = 1; i < length; i++) {
    if ((p[i] & 0xc0) != 0x80)
      return 0;
    c = c << 6 | (p[i] & 0x3f);
  }
  return c < least[length] || c > 0x10ffff || (c >= 0xd800 && c < 0xe000) ? 0 : length;
}

size_t utf8_printable(const char *text, const char *end)
{
  const unsigned char first = (unsigned char)*text;
  if (first < 0x80)
    return first >= 0x20 && first != 0x7f;
  const size_t length = utf8_sequence(text, end);
  const int is_control = length == 2 && first == 0xc2 && (unsigned char)text[1] < 0xa0;
  const unsigned code = length == 3 ? utf8_code_of_three(text) : 0;
  const int reorders = (code >= 0x202a && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
  return is_control || reorders ? 0 : length;
}

size_t utf8_encode(char *out, uint32_t c)
{
  if (c < 0x80) {
    out[0] = (char)c;
    return 1;
  }
  size_t length = c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
  for (size_t i = length - 1; i > 0; i--, c >>= 6)
    out[i] = (char)(0x80 | (c & 0x3f));
  out[0] = (char)((0xf00 >> length) | c);
  return length;
}

const char *utf8_mixed_end(const char *p, const char *end)
{
  for (;;) {
    size_t length = 0;
    while (p < end && (length = utf8_sequence(p, end)) != 0)
      p += length;
    if (p == end || !utf8_is_plain(*p))
      return p;
    p = utf8_plain_end(p, end);
  }
}
