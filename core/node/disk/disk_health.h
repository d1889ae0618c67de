/* disk_health.h - tells the live host whether the node's writes reach its disk, so that the status
 * is right whichever module writes. durable.c calls these functions. They do nothing in a node
 * without a live host. */
#ifndef HEARSAY_NODE_DISK_DISK_HEALTH_H
#define HEARSAY_NODE_DISK_DISK_HEALTH_H

#include "node/disk/durable_data.h"

/* Reports that the node has opened the log, and so keeps data on its disk. */
void disk_health_opened(struct durable *d);

/* Reports that opening, writing or syncing the log has failed. The log is then synced every second,
 * so that an idle node recovers too. */
void disk_health_failed(struct durable *d, const char *why);

/* Call this whenever a sync or a compaction has ended. It reports a failure or a recovery. */
void disk_health_synced(struct durable *d);

/* Call this before the log is closed. If it is failing, the node stays unhealthy until it opens or
 * syncs any log. */
void disk_health_closing(struct durable *d);

#endif
