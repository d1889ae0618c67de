/* rules.h - the rules for subjects, clients and bodies that both the lane and lua/live apply.
 * lua/live/cluster.lua explains the subjects of a cluster.
 *
 * A NATS client has no id, so its name in `src` and `dest` is its inbox, the subject on which it
 * expects the answer. Unless that begins with "_INBOX.", the name has "_INBOX:" in front. So no
 * client can have the name of a node or a service. */
#ifndef HEARSAY_LIVE_RULES_H
#define HEARSAY_LIVE_RULES_H

#include "base/bytes.h"

#include <lua.h>

#define PUBLIC_PREFIX "hearsay."
#define PRIVATE_PREFIX "hearsay-nodes."

enum { SUBJECT_BYTES = 900 }; /* a server hangs up after a longer line than its max_control_line */

/* Whether NATS can have a subject: it is not too long, and has no space and no empty part. */
bool rules_is_subject(struct slice s);

/* Whether a subject is private, in this cluster or in another. */
bool rules_is_private(struct slice subject);

/* Whether a name is that of a NATS client. */
bool rules_is_client(struct slice name);

/* Returns the zero-terminated text that goes in front of an inbox to make it a client's name. */
struct slice rules_client_prefix(struct slice inbox);

enum inbox_kind {
  INBOX_ALLOWED,
  INBOX_MALFORMED, /* NATS can have no such subject */
  INBOX_FORBIDDEN  /* the client would use our permissions to reach JetStream or a member */
};

/* Writes the inbox of a client into `subject`, and returns whether we may publish there. `services`
 * is the absolute stack index of a list with the names of the services. */
[[nodiscard]] enum inbox_kind rules_find_inbox(lua_State *L, int services, struct slice client,
                                               char subject[static SUBJECT_BYTES + 1]);

/* Makes the usual request of a NATS client a message to `id` with the msg_id 1, without decoding
 * it. `line` is valid until the next call. Returns false if the request is malformed or unusual, or
 * on out of memory. */
[[nodiscard]] bool rules_wrap(struct slice body, struct slice inbox, struct slice id,
                              struct slice *line);

/* Whether a body may have a type that begins with "live_". */
bool rules_may_be_for_host(struct slice body);

/* Whether a message to a node or a service is neither one of Raft's nor an error. */
bool rules_is_other_traffic(struct slice body);

#endif
