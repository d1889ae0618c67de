/* options.h - the options of a socket. Those in the enum have an effect, and so do the time-outs and
 * SO_RCVLOWAT. Some more are only remembered. All others are refused with a warning. */
#ifndef HEARSAY_SUPERVISOR_NET_OPTIONS_H
#define HEARSAY_SUPERVISOR_NET_OPTIONS_H

#include "supervisor/net/sock.h"
#include "supervisor/requests/region.h"

enum option {
  OPTION_REUSE_ADDRESS,
  OPTION_REUSE_PORT,
  OPTION_KEEP_ALIVE,
  OPTION_KEEP_IDLE_S,
  OPTION_KEEP_INTERVAL_S,
  OPTION_KEEP_COUNT,
  OPTION_USER_TIMEOUT_MS,
  OPTION_LINGERS,
  OPTION_LINGER_S
};

int options_value(const struct sock *s, enum option option);

struct option_request {
  int level, name;
  struct region value;
};

/* The handlers of setsockopt and getsockopt. */
long options_set(const struct thread *t, const struct option_request *r, struct sock *s);
long options_get(const struct thread *t, const struct option_request *r, struct sock *s, int copy);

#endif
