/* orders.h - reads what the simulator tells the supervisor of a server, beside segments. Bytes are
 * written as in net/segment.h. The `type` is one of these:
 *
 *   image   `path` is a real file for the node's prepared disk: see files/image.h
 *   sync    the set-up has ended, and all that the node has written is durable now
 *   term    asks the programs to end: see shutdown.h
 *   begin resets, reset idle, end resets   see net/resets.h
 *   init    starts the programs. Beside `node_id` and `node_ids` it has these fields:
 *
 *     folder        in which the programs start
 *     files         a path and its bytes, another path and its bytes, and so on
 *     environment   all variables, each as NAME=VALUE
 *     programs      commands for /bin/sh
 *     link          optional: a symbolic link, and its target
 *     disk          optional: "image", if the node starts from that in place of `files`
 *     mode          optional: "restart", a program that exits starts again; "restart until set up",
 *                   the same until `sync`; "prepare", the files go to the image when the program
 *                   succeeds; or "client", the program reads requests from stdin, and its stdout
 *                   has the replies */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_ORDERS_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_ORDERS_H

#include "base/bytes.h"

enum order_field {
  ORDER_SRC,
  ORDER_TYPE,
  ORDER_NODE_ID,
  ORDER_NODE_IDS,
  ORDER_FOLDER,
  ORDER_FILES,
  ORDER_ENVIRONMENT,
  ORDER_PROGRAMS, /* the last one that an init must have */
  ORDER_LINK,
  ORDER_DISK,
  ORDER_MODE,
  ORDER_PATH,
  ORDER_FIELDS
};

/* The strings of a field. Each string ends with a zero byte, which its length does not include.
 * NULL follows the last item. */
struct strings {
  char **items;
  size_t *lengths;
  size_t count;
};

/* A parsed order. A zeroed struct is an empty order. */
struct order {
  struct strings fields[ORDER_FIELDS];
  int64_t msg_id;
};

/* Parses a line into `o`, and frees the strings that `o` had before. Returns 0, or -1 if the line
 * is not a JSON object. */
[[nodiscard]] int order_read(struct order *o, struct slice line);

/* Returns the first string of a field; "" if it has none. */
const char *order_text(const struct order *o, enum order_field field);

/* Returns whether an order is an init with all required fields. */
bool order_is_init(const struct order *o);

#endif
