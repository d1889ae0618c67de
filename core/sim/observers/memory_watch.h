/* memory_watch.h - ends the program with an explanation before the system kills it for using too
 * much memory. On Linux allocations rarely fail, so a run that is too large would otherwise die
 * without a message. */
#ifndef HEARSAY_SIM_OBSERVERS_MEMORY_WATCH_H
#define HEARSAY_SIM_OBSERVERS_MEMORY_WATCH_H

#include "base/bytes.h"

#include <stdint.h>

/* From now on, if the resident memory of this process exceeds `max_bytes`, writes `message` to
 * standard error and exits with status 255. A later call replaces both. The text is cut at 1,024
 * bytes. Does nothing if no thread can be started. */
void memory_watch(uint64_t max_bytes, struct slice message);

#endif
