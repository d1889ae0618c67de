#include "node/inspect/quote.h"

#include "wire/utf8.h"

enum { MAX_STRING_BYTES = 200 };

int quote_text(struct slice text, struct bytes *to)
{
  int result = bytes_append_byte(to, '"');
  size_t at = 0;
  while (at < text.length && at < MAX_STRING_BYTES) {
    const char *p = text.data + at;
    const size_t length = utf8_printable(p, text.data + text.length);
    if (*p == '"' || *p == '\\')
      result |= bytes_append_byte(to, '\\');
    if (length == 0)
      result |= bytes_format(to, "\\x%02X", (unsigned char)*p);
    else
      result |= bytes_append(to, p, length);
    at += length > 0 ? length : 1;
  }
  return result | bytes_append_slice(to, slice_of(at < text.length ? "\".." : "\""));
}
