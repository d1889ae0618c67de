/* entries.c - an entry as JSON is [term, type, data]. A command is text; other data is a list of
 * bytes. */
#include "adapter.h"

#include <string.h>

static json_t *encode_data(const struct raft_entry *entry)
{
  if (entry->type == RAFT_COMMAND)
    return json_stringn(entry->buf.base, entry->buf.len);
  json_t *bytes = json_array();
  for (size_t i = 0; i < entry->buf.len; i++)
    json_array_append_new(bytes, json_integer(((unsigned char *)entry->buf.base)[i]));
  return bytes;
}

json_t *entries_encode(const struct raft_entry entries[], size_t count)
{
  json_t *list = json_array();
  for (size_t i = 0; i < count; i++)
    json_array_append_new(list, json_pack("[Iio]", (json_int_t)entries[i].term, entries[i].type,
                                          encode_data(&entries[i])));
  return list;
}

static size_t size_of(json_t *data)
{
  return json_is_string(data) ? json_string_length(data) : json_array_size(data);
}

struct raft_entry *entries_decode(json_t *list)
{
  size_t count = json_array_size(list), total = 1;
  if (count == 0)
    return NULL;
  for (size_t i = 0; i < count; i++)
    total += size_of(json_array_get(json_array_get(list, i), 2));
  struct raft_entry *entries = raft_calloc(count, sizeof *entries);
  unsigned char *batch = raft_malloc(total), *at = batch;
  require(entries && batch, "allocate entries");
  for (size_t i = 0; i < count; i++) {
    json_int_t term = 0;
    int type = 0;
    json_t *data = NULL;
    require(json_unpack(json_array_get(list, i), "[Iio]", &term, &type, &data) == 0,
            "decode an entry");
    entries[i] =
      (struct raft_entry){(raft_term)term, (unsigned short)type, {at, size_of(data)}, batch};
    if (json_is_string(data))
      memcpy(at, json_string_value(data), size_of(data));
    for (size_t j = 0; j < json_array_size(data); j++)
      at[j] = (unsigned char)json_integer_value(json_array_get(data, j));
    at += size_of(data);
  }
  return entries;
}
