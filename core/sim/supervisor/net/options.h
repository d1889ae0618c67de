/* options.h - the table of socket options, and their values in a socket.
 *
 * It follows socket(7), ip(7), tcp(7), udp(7) and the headers of Linux 6.1. An option with a value that
 * is no plain number, or that tells the state of a socket, is in option_calls.c. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_OPTIONS_H
#define HEARSAY_SIM_SUPERVISOR_NET_OPTIONS_H

#include "sim/supervisor/net/sock.h"

enum { OPTIONS_USUAL_TTL = 64, OPTIONS_MAX_WINDOW = 256 << 10 };

/* The options that have an effect. With OPTION_REPORTS_.., recvmsg gets a control message. */
enum option {
  OPTION_REUSE_ADDRESS,
  OPTION_REUSE_PORT,
  OPTION_KEEP_ALIVE,
  OPTION_SEND_BUFFER,
  OPTION_RECEIVE_BUFFER,
  OPTION_LOW_WATER,
  OPTION_INTERFACE,
  OPTION_REPORTS_TIME_US,
  OPTION_REPORTS_TIME_NS,
  OPTION_REPORTS_DROPS,
  OPTION_ZERO_COPY,
  OPTION_TOS,
  OPTION_TTL,
  OPTION_MTU_DISCOVER,
  OPTION_FREE_BIND,
  OPTION_BINDS_NO_PORT,
  OPTION_REPORTS_ERRORS,
  OPTION_REPORTS_INTERFACE,
  OPTION_REPORTS_TTL,
  OPTION_REPORTS_TOS,
  OPTION_REPORTS_DESTINATION,
  OPTION_KEEP_IDLE_S,
  OPTION_KEEP_INTERVAL_S,
  OPTION_KEEP_COUNT,
  OPTION_USER_TIMEOUT_MS,
  OPTION_SYN_RETRIES,
  OPTION_ORPHAN_S,
  OPTION_DEFER_ACCEPT_S,
  OPTION_MAX_SEGMENT,
  OPTION_REPORTS_UNREAD,
  OPTION_CORK,
  OPTION_DATAGRAM_BYTES,
  OPTIONS_WITH_EFFECT
};

/* The rules by which an option accepts a value. The preset is the option's default value. */
enum option_rule {
  RULE_FLAG,
  RULE_NUMBER,   /* from min to max */
  RULE_HOPS,     /* like RULE_NUMBER, but -1 selects the preset */
  RULE_CLAMPED,  /* clamped to min and max; 0 selects the preset */
  RULE_BYTE,     /* only its low bits count */
  RULE_BUFFER,   /* the value is doubled, as in Linux */
  RULE_BACK_OFF, /* seconds, rounded up to a retransmission */
  RULE_CONSTANT, /* it can only be read */
  RULE_PRESET,   /* any value but the preset is refused */
  RULE_REFUSED,
  RULE_FAILS /* with the error in `preset`, as on a kernel without the feature or for a plain user */
};

struct option_row {
  const char *text;
  int level, name;
  enum option_rule rule;
  int preset, min, max;
};

/* The first rows are those of enum option. The last has no text. */
extern const struct option_row option_rows[];

/* Returns NULL if the table lacks the option. */
const struct option_row *options_find(int level, int name);

int options_value(const struct sock *s, enum option option);
int options_read(const struct sock *s, const struct option_row *row);

/* Returns how many bytes of a stream we buffer, in addition to those in the pair. `buffer` is
 * OPTION_SEND_BUFFER or OPTION_RECEIVE_BUFFER; a program can lower the result with that option. */
int options_window(const struct sock *s, enum option buffer);

/* Sets an option by its rule. Returns 0, or -errno. */
int options_store(struct sock *s, const struct option_row *row, int value);

/* Sets the size of a buffer, even above the usual maximum. */
void options_force_buffer(struct sock *s, enum option option, int bytes);

#endif
