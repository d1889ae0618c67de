#include "sim/network/drops.h"

#include "wire/json_write.h"

static const char *const NAMES[] = {
  [DROP_PARTITION] = "partition",         [DROP_NETWORK_LOSS] = "network-loss",
  [DROP_LOSS_FAULT] = "loss-fault",       [DROP_TARGETED] = "targeted",
  [DROP_RECEIVER_DOWN] = "receiver-down", [DROP_SENDER_KILLED] = "sender-killed",
  [DROP_CLIENT_GONE] = "client-gone"};

void drops_write(struct bytes *record, int64_t time_us, uint64_t id, enum drop_reason reason)
{
  const size_t length = record->length;
  if (bytes_append_slice(record, SLICE("{\"time\":")) != 0 ||
      json_write_int(record, time_us) != 0 || bytes_append_slice(record, SLICE(",\"id\":")) != 0 ||
      json_write_int(record, (int64_t)id) != 0 ||
      bytes_append_slice(record, SLICE(",\"reason\":\"")) != 0 ||
      bytes_append_slice(record, slice_of(NAMES[reason])) != 0 ||
      bytes_append_slice(record, SLICE("\"}\n")) != 0)
    record->length = length;
}
