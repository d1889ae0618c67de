/* The capacity doubles, so appending takes amortised linear time. It never shrinks by itself. */
#include "base/bytes.h"

#include <stdarg.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>

size_t slice_find(struct slice text, struct slice word)
{
  for (size_t at = 0; at + word.length <= text.length; at++)
    if (text.data[at] == word.data[0] && memcmp(text.data + at, word.data, word.length) == 0)
      return at;
  return text.length;
}

int slice_compare(const void *left, const void *right)
{
  const struct slice *a = left, *b = right;
  size_t shorter = a->length < b->length ? a->length : b->length;
  int order = shorter == 0 ? 0 : memcmp(a->data, b->data, shorter);
  if (order != 0)
    return order;
  return (a->length > b->length) - (a->length < b->length);
}

void bytes_free(struct bytes *b)
{
  free(b->data);
  *b = (struct bytes){};
}

int bytes_grow(struct bytes *b, size_t extra)
{
  size_t needed;
  if (ckd_add(&needed, b->length, extra) || needed > SIZE_MAX / 2)
    return -1;
  size_t capacity = b->capacity < 64 ? 64 : b->capacity;
  while (capacity < needed)
    capacity *= 2;
  char *data = realloc(b->data, capacity);
  if (data == nullptr)
    return -1;
  b->data = data;
  b->capacity = capacity;
  return 0;
}

int bytes_format(struct bytes *b, const char *format, ...)
{
  char text[512];
  va_list args;
  va_start(args, format);
  const int length = vsnprintf(text, sizeof text, format, args);
  va_end(args);
  if (length < 0)
    return -1;
  if ((size_t)length < sizeof text)
    return bytes_append(b, text, (size_t)length);
  if (bytes_reserve(b, (size_t)length + 1) != 0) /* vsnprintf also writes a zero */
    return -1;
  va_start(args, format);
  (void)vsnprintf(b->data + b->length, (size_t)length + 1, format, args);
  va_end(args);
  b->length += (size_t)length;
  return 0;
}

void bytes_consume(struct bytes *b, size_t count)
{
  if (count >= b->length) {
    b->length = 0;
    return;
  }
  memmove(b->data, b->data + count, b->length - count);
  b->length -= count;
}

void bytes_shrink(struct bytes *b, size_t keep)
{
  if (keep == 0) { /* realloc to nothing would free the block and return NULL */
    bytes_free(b);
    return;
  }
  char *data = realloc(b->data, keep);
  if (data == nullptr)
    return; /* the larger block is still valid */
  b->data = data;
  b->capacity = keep;
}
