#include "sim/disk/disk_trace.h"

#include <inttypes.h>

int disk_trace_format(struct bytes *to, const struct disk_step *step)
{
  if (bytes_format(to, "%s %d %" PRId64 " %" PRId64 " %s\x1f%s", step->call, (int)step->outcome,
                   step->at, step->bytes, step->path,
                   step->new_path != nullptr ? step->new_path : "") != 0)
    return -1;
  return bytes_append_byte(to, '\0');
}
