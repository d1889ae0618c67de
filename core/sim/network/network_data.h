/* network_data.h - the state of the simulated network, which the units of this folder share.
 * network.h describes how the network behaves. */
#ifndef HEARSAY_SIM_NETWORK_NETWORK_DATA_H
#define HEARSAY_SIM_NETWORK_NETWORK_DATA_H

#include "base/bytes.h"
#include "base/heap.h"
#include "base/map.h"
#include "base/rng.h"
#include "sim/network/drops.h"
#include "sim/network/links.h"
#include "sim/network/walls.h"
#include "sim/observers/circling.h"
#include "sim/observers/pileup.h"
#include "sim/schedule.h"

#include <stdint.h>

/* The distribution from which a message's latency is drawn, as in Maelstrom. */
enum latency_kind {
  LATENCY_CONSTANT,   /* always the mean */
  LATENCY_UNIFORM,    /* 0 .. twice the mean */
  LATENCY_EXPONENTIAL /* memoryless */
};

struct latency {
  enum latency_kind kind;
  int64_t mean_us;
};

enum endpoint_kind { ENDPOINT_NODE, ENDPOINT_SERVICE, ENDPOINT_CLIENT };

struct network;
struct message;
struct traffic;

/* A node, service or client. */
struct endpoint {
  struct event arrival; /* must be first */
  enum endpoint_kind kind;
  size_t index;      /* endpoints are numbered in the order in which they were added */
  struct bytes name; /* zero-terminated */
  void (*deliver)(void *ctx, struct slice line);
  void *ctx;
  bool is_closed;   /* messages to it are dropped */
  bool is_paused;   /* messages to it wait */
  bool is_waiting;  /* messages to it wait until a client's message has arrived */
  bool is_spared;   /* no fault affects a message between two spared endpoints */
  bool is_outside;  /* a service whose messages NETWORK_PEER_LOSS drops, as if it were a node */
  int64_t delay_us; /* the mean latency of a client's messages to nodes */
  int64_t piped_us; /* when its last message leaves its pipe */

  struct uplink uplink;
  size_t place;                  /* a node's index in `traffic`, starting at 1; otherwise 0 */
  int64_t killed_us;             /* when it was last killed, or 0 if it never was */
  int64_t paused_us, resumed_us; /* when it was last paused, and resumed */

  struct network *network;
  size_t pending_bytes; /* the total size of its messages that are in flight */
  struct heap queue;    /* the messages to this endpoint, ordered by when they are due */
  /* the messages from servers that are held while `is_waiting` is set */
  struct heap early;
  /* the first messages that came while the node was down, which wait for network_redeliver */
  struct heap backlog;
  size_t backlog_count;
  struct message *under_way;  /* the message whose arrival the endpoint waits for */
  struct endpoint *next_same; /* the next endpoint whose name has the same hash */
  struct endpoint *next;      /* the endpoint that was added before this endpoint */
};

struct network_counts {
  uint64_t sent;
  uint64_t received;
};

/* The longest message between servers so far. In a tie, the earlier message is kept. */
struct network_longest {
  size_t length; /* in bytes, without the newline */
  const struct endpoint *src;
  const struct endpoint *dest;
};

/* The number of hops from which a chain of messages counts as long. If a node sends a message while
 * it handles a message from a node, the new message has one more hop than the handled message. */
enum { NETWORK_LONG_CHAIN = 32 };

/* The faults that affect messages between servers, other than cut links. Each fault has its own
 * random stream, and an amount whose meaning is given here. */
enum network_fault {
  NETWORK_LOSS,      /* the probability that a message is lost */
  NETWORK_DUPLICATE, /* the probability that a message between two nodes arrives twice */
  /* the probability of an extra delay of up to ten times the latency, or up to 100 ms if that is
   * more */
  NETWORK_REORDER,
  NETWORK_SPIKE, /* the added latency as a multiple: 9 makes the latency ten times as long */
  /* the probability that a message is lost if each of its ends is a node or has `is_outside` set */
  NETWORK_PEER_LOSS,
  NETWORK_FAULTS
};

/* What the network's `intercept` has done with a message that arrives. */
enum interception {
  INTERCEPT_PASS, /* nothing: the message is delivered */
  INTERCEPT_HOLD, /* it keeps the message, and will call network_put_back */
  INTERCEPT_DROP
};

struct network_options {
  struct latency latency;
  int head_of_line;
  uint64_t seed;
  int64_t pipe_us;  /* the mean time that a message between servers spends in pipes */
  int sleeps_ms;    /* waits above 1 ms are rounded down to whole milliseconds, as in Maelstrom */
  bool is_large;    /* the journal omits the long lines of clients, which would fill it */
  bool has_servers; /* the journal truncates the `data` of the servers' long TCP segments */
  /* as under Maelstrom, a killed node has a backlog, and a script sees the id of its init */
  bool is_maelstroms;
};

struct network {
  struct schedule *schedule;
  struct network_options options;
  struct rng random;
  struct rng pipe_random;
  double faults[NETWORK_FAULTS]; /* the amount of each fault; 0 turns the fault off */
  struct rng fault_random[NETWORK_FAULTS];
  uint64_t struck[NETWORK_FAULTS]; /* how many messages each fault has affected so far */
  /* the links on which a fault is active even if its entry in `faults` is 0 */
  struct walls weak[NETWORK_FAULTS];
  /* each fault's amount on those links; only loss and spike use it */
  double weak_faults[NETWORK_FAULTS];
  struct links links;
  /* while set, messages are delayed only by the pipes, and none is lost at random */
  bool is_fast;
  struct traffic *traffic; /* NULL if the traffic is not measured */
  struct long_body *body;  /* the body of the latest long line from a client, or NULL */
  struct bytes joined;     /* holds such a long line while it is being delivered */
  struct map by_name;
  struct map cuts;       /* maps a link to the number of its active cuts */
  struct map cut_losses; /* maps a link to the number of messages that its cuts have dropped */
  struct walls walls;
  struct endpoint *newest;
  size_t count;                  /* the number of endpoints */
  struct network_counts clients; /* messages from or to a client */
  struct network_counts servers; /* all other messages */
  struct network_longest longest;
  uint64_t bytes;         /* the bytes that all endpoints have sent */
  uint64_t clients_bytes; /* the bytes that clients have sent */
  uint64_t next_message_id;
  uint64_t delivered_hops; /* the hops of the message that is being handled, or 0 */
  /* the hops of the latest message that had at least NETWORK_LONG_CHAIN hops */
  uint64_t chain_hops;
  int64_t chain_us;         /* when that message was sent */
  uint64_t delivered_id;    /* the id of the message that is being delivered */
  uint64_t fingerprint;     /* a hash of all messages and their times */
  struct pileup pileup;     /* messages that were sent and not yet read */
  struct circling circling; /* messages of long chains that are in flight */
  struct bytes *journal;    /* NULL, or where each event is written as a line of JSON */
  bool has_whole_journal;   /* the journal does not cut long segments */
  int64_t journal_full_us;  /* when the journal reached its limit; 0 before that */
  uint64_t journaled_ids;   /* the journal has no message with this id or a higher one */
  struct bytes drops;       /* the messages of the journal that were dropped, see drops.h */

  /* If not NULL, this callback is called for each message when the message is sent. */
  void (*observe)(void *ctx, const struct endpoint *src, const struct endpoint *dest,
                  struct slice line);
  void *observe_ctx;

  /* A second callback that works like `observe`. */
  void (*tap)(void *ctx, const struct endpoint *src, const struct endpoint *dest,
              struct slice line);
  void *tap_ctx;

  /* If not NULL, this callback is called for each message that arrives, and decides whether the
   * message is delivered. */
  enum interception (*intercept)(void *ctx, const struct endpoint *src, const struct endpoint *dest,
                                 uint64_t id, struct slice line);
  void *intercept_ctx;
};

#endif
