/* platform.h - the node's only access to the outside. platform_posix.c implements it for a real
 * process, and sim/members/member_node.c for a simulated one. Times are in microseconds. */
#ifndef HEARSAY_NODE_PLATFORM_H
#define HEARSAY_NODE_PLATFORM_H

#include "base/bytes.h"
#include "base/error.h"
#include "node/statement.h"
#include "store/file.h"

#include <stdint.h>

struct platform_vtable {
  /* Never goes back. Starts at an arbitrary value, which differs between nodes. */
  int64_t (*monotonic_us)(void *ctx);

  /* How long the running turn has taken. The clock above stands still meanwhile. NULL where a turn
   * takes no time. */
  int64_t (*turn_us)(void *ctx);

  /* Time since 1970-01-01 UTC; may jump either way. Callable from any thread. */
  int64_t (*wall_us)(void *ctx);

  /* 64 random bits. */
  uint64_t (*random)(void *ctx);

  /* Sends a copy of one message, which ends in a newline. Returns 0, or -1 on out of memory. */
  int (*send)(void *ctx, struct slice dest, struct slice line);

  /* The number of bytes that were sent and are not delivered yet. */
  size_t (*pending)(void *ctx);

  /* Writes one line of diagnostics, given without newline. It is never a statement. */
  void (*log)(void *ctx, struct slice line);

  /* Opens or creates a file of the node with this id, and locks it. The name may have letters,
   * digits and ".-_+", and must not begin with '.' or '-'. Returns NULL with `e` filled on
   * failure. A platform without a disk leaves this function and the next three NULL; a script then
   * gets an error when it opens a log. */
  struct file *(*open)(void *ctx, struct slice node, struct slice name, struct error *e);

  /* Opens a file that `list` has named, only to read it. It creates and changes nothing. Returns
   * NULL with `e` filled on failure, and if somebody has the file from `open`. */
  struct file *(*open_to_read)(void *ctx, struct slice node, struct slice name, struct error *e);

  /* Appends the names of the node's files to `names`, in any order, each ending in a zero byte.
   * Returns 0, or -1 with `e` filled. */
  int (*list)(void *ctx, struct slice node, struct bytes *names, struct error *e);

  /* Removes a file, if it is there. A crash may bring it back. Returns 0, or -1 with `e` filled. */
  int (*remove)(void *ctx, struct slice node, struct slice name, struct error *e);

  /* Takes a statement of the script. NULL where nobody checks them. */
  void (*state)(void *ctx, const struct statement *s);

  /* Takes the script's measures and readiness where `state` is NULL. May be NULL too. */
  void (*monitor)(void *ctx, const struct statement *s);
};

struct platform {
  const struct platform_vtable *vtable;
  void *ctx;
};

#endif
