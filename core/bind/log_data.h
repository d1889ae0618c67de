/* log_data.h - the userdata that the files of hearsay.log share. log.c has the methods that change
 * and read logs, log_open.c makes, opens and closes them, and log_keep.c serves durable.keep. */
#ifndef HEARSAY_BIND_LOG_DATA_H
#define HEARSAY_BIND_LOG_DATA_H

#include "bind/bind.h"
#include "node/disk/durable.h"
#include "node/tasks/undo_data.h"
#include "store/log.h"

#define LOG_TYPE "hearsay.log"

/* The userdata of log.new and log.open. */
struct logs {
  struct log *log; /* NULL: it is closed */
  size_t charged;
  struct durable *disk; /* NULL where the logs are in memory only */
  struct collection collection;
  struct undo_object undo;
  int watcher; /* in the registry: the store's function that hears of each change; or 0 */
};

/* The logs of a method whose `self` was checked. Any allocation may run a finalizer that closes
 * them. */
static inline struct log *logs_check_open(lua_State *L)
{
  const struct logs *l = lua_touserdata(L, 1);
  luaL_argcheck(L, l->log != nullptr, 1, "the log is closed");
  return l->log;
}

static inline struct logs *logs_check(lua_State *L)
{
  struct logs *l = bind_check_self(L, LOG_TYPE);
  (void)logs_check_open(L);
  return l;
}

/* The memory of the logs, including records that wait for a full disk. */
static inline size_t logs_bytes(const struct logs *l)
{
  return log_bytes(l->log) + (l->disk != nullptr ? wal_bytes(&l->disk->wal) : 0);
}

/* Raises past the limit of memory. Finalizers may run, and may close the log: check it again. */
static inline void logs_charge(lua_State *L, struct logs *l)
{
  state_charge(L, &l->charged, logs_bytes(l));
}

#endif
