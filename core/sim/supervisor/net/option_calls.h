/* option_calls.h - setsockopt and getsockopt on a network socket. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_OPTION_CALLS_H
#define HEARSAY_SIM_SUPERVISOR_NET_OPTION_CALLS_H

#include "sim/supervisor/net/sock.h"
#include "sim/supervisor/requests/region.h"

struct option_request {
  int level, name;
  struct region value;
};

/* Handles setsockopt. Returns 0, or -errno. An unknown option fails as on an older kernel. */
int option_calls_set(const struct thread *t, const struct option_request *r, struct sock *s,
                     int copy);
/* Handles getsockopt. Returns 0, or -errno. An unknown option fails as on an older kernel. */
int option_calls_get(const struct thread *t, const struct option_request *r, struct sock *s,
                     int copy);

#endif
