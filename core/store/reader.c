#include "store/reader.h"

#include "base/crc32c.h"

struct reader reader_of(struct file *f)
{
  return (struct reader){
    .file = f, .end = f->vtable->length(f), .ahead_bytes = READER_WINDOW_BYTES};
}

void reader_reset(struct reader *r)
{
  bytes_free(&r->window);
  r->error.text[0] = '\0';
}

static int fill(struct reader *r, uint64_t at, size_t count)
{
  if (count < r->ahead_bytes)
    count = r->end - at < r->ahead_bytes ? (size_t)(r->end - at) : r->ahead_bytes;
  r->window.length = 0;
  if (count <= READER_WINDOW_BYTES)
    bytes_trim(&r->window, READER_WINDOW_BYTES);
  if (bytes_reserve(&r->window, count) != 0)
    return error_set(&r->error, "out of memory");
  if (r->file->vtable->read(r->file, at, r->window.data, count, &r->error) != 0)
    return -1;
  r->window_at = at;
  r->window.length = count;
  return 0;
}

const char *reader_get(struct reader *r, uint64_t at, size_t count)
{
  if (!reader_has(r, at, count) &&
      (at + count > r->end || reader_has_failed(r) || fill(r, at, count) != 0))
    return nullptr;
  return r->window.data + (at - r->window_at);
}

struct slice reader_piece(struct reader *r, uint64_t at, uint64_t end)
{
  const size_t count = end - at < READER_WINDOW_BYTES ? (size_t)(end - at) : READER_WINDOW_BYTES;
  const char *data = at < end ? reader_get(r, at, count) : nullptr;
  return (struct slice){data, data != nullptr ? count : 0};
}

uint32_t reader_checksum(struct reader *r, uint32_t crc, uint64_t at, uint64_t end)
{
  for (struct slice s; (s = reader_piece(r, at, end)).length > 0; at += s.length)
    crc = crc32c(crc, s.data, s.length);
  return crc;
}
