#include "wire/json_write.h"

#include "wire/number.h"
#include "wire/utf8.h"

#include <string.h>

static constexpr size_t LONGEST_ESCAPE = 6;

/* Appends the escape of an ASCII character, for which there is room. */
static void put_escape(struct bytes *out, unsigned char c)
{
  static const char hex[] = "0123456789abcdef";
  static const char names[128] = {['"'] = '"',  ['\\'] = '\\', ['\b'] = 'b', ['\f'] = 'f',
                                  ['\n'] = 'n', ['\r'] = 'r',  ['\t'] = 't'};
  char *to = out->data + out->length;
  if (names[c] != '\0') {
    memcpy(to, (char[]){'\\', names[c]}, 2);
    out->length += 2;
  } else {
    memcpy(to, (char[]){'\\', 'u', '0', '0', hex[c >> 4], hex[c & 15]}, LONGEST_ESCAPE);
    out->length += LONGEST_ESCAPE;
  }
}

/* Writes a string that may need escapes. Not inlined, which makes plain strings cheaper. */
[[gnu::noinline]] static int write_mixed(struct bytes *out, struct slice string, int is_lenient)
{
  const size_t before = out->length;
  int result = bytes_append_byte(out, '"');
  for (size_t i = 0; i < string.length && result == 0; i++) {
    const char *run = string.data + i, *end = string.data + string.length;
    const char *stop = utf8_text_end(run, end);
    i += (size_t)(stop - run);
    static_assert(LONGEST_ESCAPE <= BYTES_SHORT_RUN);
    result = bytes_reserve(out, (size_t)(stop - run) + BYTES_SHORT_RUN);
    if (result != 0)
      break;
    bytes_put_run(out, run, stop, end);
    if (stop == end)
      break;
    if ((unsigned char)*stop < 0x80)
      put_escape(out, (unsigned char)*stop);
    else
      result = is_lenient ? bytes_append_byte(out, '?') : JSON_UNENCODABLE;
  }
  if (result == 0)
    result = bytes_append_byte(out, '"');
  if (result != 0)
    out->length = before;
  return result;
}

/* Copies 1 to 8 bytes, faster than a call of memcpy. Returns whether all of them are plain. */
ALWAYS_INLINE int copy_plain(char *to, const char *from, size_t length)
{
  const uint64_t word = slice_word((struct slice){from, length});
  if (length < 4) {
    to[0] = from[0];
    to[length / 2] = from[length / 2];
    to[length - 1] = from[length - 1];
  } else {
    memcpy(to, from, 4);
    memcpy(to + length - 4, from + length - 4, 4);
  }
  return utf8_special(word) == 0;
}

int json_write_string(struct bytes *out, struct slice string)
{
  if (string.length == 0 || string.length + 2 > out->capacity - out->length)
    return write_mixed(out, string, 0);
  char *to = out->data + out->length;
  size_t i = 0;
  for (; string.length - i > 8; i += 8)
    if (!copy_plain(to + 1 + i, string.data + i, 8))
      return write_mixed(out, string, 0);
  if (!copy_plain(to + 1 + i, string.data + i, string.length - i))
    return write_mixed(out, string, 0);
  to[0] = to[string.length + 1] = '"';
  out->length += string.length + 2;
  return 0;
}

int json_write_any_string(struct bytes *out, struct slice string)
{
  return write_mixed(out, string, 1);
}

int json_write_int(struct bytes *out, int64_t value)
{
  if (bytes_reserve(out, NUMBER_INT_MAX) != 0)
    return -1;
  out->length += number_write_int(out->data + out->length, value);
  return 0;
}

int json_write_double(struct bytes *out, double value)
{
  if (bytes_reserve(out, NUMBER_DOUBLE_MAX) != 0)
    return -1;
  size_t length = number_write_double(out->data + out->length, value);
  out->length += length;
  return length == 0 ? JSON_UNENCODABLE : 0;
}
