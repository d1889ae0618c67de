#include "wire/json_read.h"

#include "wire/number.h"

#include <math.h>
#include <stdlib.h>

void json_reader_init(struct json_reader *r, struct slice text, int max_depth,
                      struct bytes *scratch)
{
  const char *data = text.length == 0 ? "" : text.data;
  *r = (struct json_reader){.text = data,
                            .at = data,
                            .end = data + text.length,
                            .scratch = scratch,
                            .depth_left = max_depth};
}

int json_read_word(struct json_reader *r, enum json_kind kind)
{
  struct slice word = kind == JSON_NULL   ? SLICE("null")
                      : kind == JSON_TRUE ? SLICE("true")
                                          : SLICE("false");
  if ((size_t)(r->end - r->at) < word.length || memcmp(r->at, word.data, word.length) != 0)
    return json_fail(r, r->at, "expected a value");
  r->at += word.length;
  return 0;
}

/* --- numbers -------------------------------------------------------------- */

static inline int is_digit(const char *p, const char *end)
{
  return p < end && (unsigned)*p - '0' < 10;
}

/* Reads a number whose fraction or exponent begins at p, and whose digits so far make `digits`. Not
 * inlined, to keep integers cheap. */
[[gnu::noinline]] static int read_double(struct json_reader *r, const char *p, uint64_t digits,
                                         double *out)
{
  const bool is_negative = *r->at == '-';
  const ptrdiff_t whole = digits == 0 && p - r->at <= 2 ? 0 : p - r->at - is_negative;
  ptrdiff_t decimals = 0;
  if (p < r->end && *p == '.') {
    const char *fraction = ++p;
    p = json_take_digits(p, r->end, &digits);
    decimals = p - fraction;
    if (decimals == 0)
      return json_fail(r, p, "expected a digit after '.'");
  }
  if (p < r->end && (*p == 'e' || *p == 'E')) {
    p++;
    if (p < r->end && (*p == '-' || *p == '+'))
      p++;
    if (!is_digit(p, r->end))
      return json_fail(r, p, "expected a digit in the exponent");
    while (is_digit(p, r->end))
      p++;
  } else if (whole + decimals <= NUMBER_DECIMAL_DIGITS) {
    const double size = number_from_decimal(digits, (int)decimals);
    *out = is_negative ? -size : size;
    r->at = p;
    return 0;
  }
  r->scratch->length = 0; /* strtod needs a zero after the text */
  if (bytes_append(r->scratch, r->at, (size_t)(p - r->at)) != 0 ||
      bytes_append_byte(r->scratch, '\0') != 0)
    return json_fail(r, r->at, "out of memory");
  *out = strtod(r->scratch->data, nullptr);
  if (isinf(*out))
    return json_fail(r, r->at, "number is too large for a double");
  r->at = p;
  return 0;
}

int json_read_any_number(struct json_reader *r, struct number *out)
{
  const int is_negative = *r->at == '-';
  const char *digits = r->at + is_negative;
  uint64_t value = 0;
  const char *p = json_take_digits(digits, r->end, &value);
  if (p == digits)
    return json_fail(r, p, "expected a digit");
  if (*digits == '0' && p - digits > 1)
    return json_fail(r, digits, "a number does not begin with 0");
  *out = (struct number){.integer = (int64_t)(is_negative ? 0 - value : value)};
  if ((p < r->end && (*p == '.' || *p == 'e' || *p == 'E')) || (is_negative && *digits == '0')) {
    out->is_double = 1;
    return read_double(r, p, value, &out->real);
  }
  if (p - digits > 18 && (p - digits > 19 || value > (uint64_t)INT64_MAX + (uint64_t)is_negative)) {
    if (!r->takes_wide)
      return json_fail(r, r->at, "integer does not fit in 64 bits");
    out->is_wide = 1;
  }
  r->at = p;
  return 0;
}

/* --- strings -------------------------------------------------------------- */

/* The 16 bits of the \u escape at p, or -1 if there is none. */
static int32_t unicode_escape(const char *p, const char *end)
{
  static const char digits[] = "0123456789abcdef0123456789ABCDEF";
  int32_t unit = 0;
  if (end - p < 6 || p[0] != '\\' || p[1] != 'u')
    return -1;
  for (int i = 2; i < 6; i++) {
    const char *digit = memchr(digits, p[i], sizeof digits - 1);
    if (digit == nullptr)
      return -1;
    unit = unit * 16 + (int32_t)((digit - digits) % 16);
  }
  return unit;
}

/* Decodes the escape at *cursor into `out` (4 bytes), and moves the cursor past it. Returns the
 * length, or 0 with the reason in *why. */
static size_t decode_escape(const char **cursor, const char *end, char *out, const char **why)
{
  static const char meanings[256] = {['"'] = '"',  ['\\'] = '\\', ['/'] = '/',  ['b'] = '\b',
                                     ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t'};
  const char *p = *cursor;
  if (end - p >= 2 && meanings[(unsigned char)p[1]] != '\0') {
    *out = meanings[(unsigned char)p[1]];
    *cursor = p + 2;
    return 1;
  }
  *why = "expected one of \"\\/bfnrtu after a backslash";
  if (end - p < 2 || p[1] != 'u')
    return 0;
  *why = "expected four hexadecimal digits after \\u";
  int32_t unit = unicode_escape(p, end);
  if (unit < 0)
    return 0;
  p += 6;
  if (unit >= 0xd800 && unit < 0xe000) {
    int32_t low = unit < 0xdc00 ? unicode_escape(p, end) : -1;
    *why = "a surrogate escape without its other half";
    if (low < 0xdc00 || low >= 0xe000)
      return 0;
    unit = 0x10000 + ((unit - 0xd800) << 10) + (low - 0xdc00);
    p += 6;
  }
  *cursor = p;
  return utf8_encode(out, (uint32_t)unit);
}

int json_read_mixed_string(struct json_reader *r, struct slice *out)
{
  struct bytes *scratch = r->scratch;
  const char *run = r->at + 1, *p = run, *why; /* run .. p is not in the scratch yet */
  int has_escapes = 0;
  scratch->length = 0;
  while ((p = utf8_text_end(p, r->end)) < r->end && *p == '\\') {
    has_escapes = 1;
    if (bytes_reserve(scratch, (size_t)(p - run) + BYTES_SHORT_RUN) != 0)
      return json_fail(r, p, "out of memory");
    bytes_put_run(scratch, run, p, r->end);
    const size_t length = decode_escape(&p, r->end, scratch->data + scratch->length, &why);
    if (length == 0)
      return json_fail(r, p, why);
    scratch->length += length;
    run = p;
  }
  if (p == r->end)
    return json_fail(r, p, "expected '\"' at the end of a string");
  if (*p != '"')
    return json_fail(r, p,
                     (unsigned char)*p < 0x20 ? "a control character in a string must be escaped"
                                              : "expected valid UTF-8");
  *out = (struct slice){run, (size_t)(p - run)};
  if (has_escapes) {
    if (bytes_append_slice(scratch, *out) != 0)
      return json_fail(r, p, "out of memory");
    *out = bytes_slice(scratch);
  }
  r->at = p + 1;
  return 0;
}

/* --- arrays and objects ---------------------------------------------------- */

int json_skip(struct json_reader *r)
{
  struct slice string;
  struct number number;
  int more;
  enum json_kind kind = json_peek(r);
  switch (kind) {
  case JSON_ERROR:
    return -1;
  case JSON_STRING:
    return json_read_string(r, &string);
  case JSON_NUMBER:
    return json_read_number(r, &number);
  case JSON_ARRAY:
  case JSON_OBJECT:
    if (json_enter(r) != 0)
      return -1;
    while ((more = kind == JSON_ARRAY ? json_next(r, ']') : json_next_key(r, &string)) == 1)
      if (json_skip(r) != 0)
        return -1;
    return more;
  default:
    return json_read_word(r, kind);
  }
}

int json_end(struct json_reader *r)
{
  (void)json_next_byte(r);
  return r->at == r->end ? 0 : json_fail(r, r->at, "expected nothing after the value");
}
