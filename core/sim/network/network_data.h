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
#include "sim/observers/pileup.h"
#include "sim/schedule.h"

#include <stdint.h>

/* How long a message is under way, drawn as Maelstrom draws it. */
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
  size_t index;      /* in the order in which they were added */
  struct bytes name; /* zero-terminated */
  void (*deliver)(void *ctx, struct slice line);
  void *ctx;
  int is_closed;    /* messages to it are dropped */
  int is_paused;    /* messages to it wait */
  int is_waiting;   /* messages to it wait until it has got one from a client */
  int is_spared;    /* no fault strikes a message between two such endpoints */
  int is_outside;   /* a service whose messages NETWORK_PEER_LOSS loses, like those of a node */
  int64_t delay_us; /* the mean latency of a client's messages to nodes */
  int64_t piped_us; /* when its last message leaves its pipe */

  struct uplink uplink;
  size_t place;                  /* of a node in the traffic, from 1; else 0 */
  int64_t killed_us;             /* when it was last killed; 0: never */
  int64_t paused_us, resumed_us; /* when it was last paused, and resumed */

  struct network *network;
  size_t pending_bytes;       /* of its messages that are under way */
  struct heap queue;          /* of messages, by when they are due */
  struct heap early;          /* the same while it is waiting, except for those of clients */
  struct message *under_way;  /* the one that the receiver waits for */
  struct endpoint *next_same; /* another whose name has the same hash */
  struct endpoint *next;      /* the one that was added before it */
};

struct network_counts {
  uint64_t sent;
  uint64_t received;
};

/* The longest line between servers so far. The first one wins a tie. */
struct network_longest {
  size_t length; /* bytes, without newline */
  const struct endpoint *src;
  const struct endpoint *dest;
};

/* A message that a node sends while it handles one from a node has one hop more than that one. */
enum { NETWORK_LONG_CHAIN = 32 };

/* Faults of messages between servers, besides cuts. Each has its own random stream. */
enum network_fault {
  NETWORK_LOSS,      /* with this probability it is lost */
  NETWORK_DUPLICATE, /* with this probability it arrives twice, if both are nodes */
  NETWORK_REORDER,   /* with this probability it takes up to ten times as long, or 100 ms */
  NETWORK_SPIKE,     /* the added latency as a multiple: 9 makes it ten times as long */
  NETWORK_PEER_LOSS, /* with this probability it is lost, if both are nodes or `is_outside` */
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
  int64_t pipe_us; /* the mean time that a message between servers spends in pipes */
  int sleeps_ms;   /* waits above 1 ms are rounded down to whole milliseconds, as in Maelstrom */
  int is_large;    /* the journal leaves out long lines of clients, which would fill it */
  int has_servers; /* it cuts the `data` of their long segments, for the same reason */
};

struct network {
  struct schedule *schedule;
  struct network_options options;
  struct rng random;
  struct rng pipe_random;
  double faults[NETWORK_FAULTS]; /* 0: does not happen */
  struct rng fault_random[NETWORK_FAULTS];
  uint64_t struck[NETWORK_FAULTS];    /* the messages that each has struck so far */
  struct walls weak[NETWORK_FAULTS];  /* the links on which a fault strikes although it is 0 */
  double weak_faults[NETWORK_FAULTS]; /* its amount there; only loss and spike look at it */
  struct links links;
  int is_fast;             /* for now, messages only pass the pipes, and none is lost */
  struct traffic *traffic; /* NULL: it is not measured */
  struct long_body *body;  /* of the latest long line of a client, or NULL */
  struct bytes joined;     /* such a line while it is delivered */
  struct map by_name;
  struct map cuts;       /* of links */
  struct map cut_losses; /* by link, the messages that its cuts have lost */
  struct walls walls;
  struct endpoint *newest;
  size_t count;                  /* of endpoints */
  struct network_counts clients; /* messages from or to a client */
  struct network_counts servers; /* all others */
  struct network_longest longest;
  uint64_t bytes;         /* that all have sent */
  uint64_t clients_bytes; /* that clients have sent */
  uint64_t next_message_id;
  uint64_t delivered_hops; /* of the message that is being delivered, or 0 */
  uint64_t chain_hops;     /* of the latest message in a chain of NETWORK_LONG_CHAIN or more */
  int64_t chain_us;        /* when that message was sent */
  uint64_t delivered_id;   /* of the message that is being delivered */
  uint64_t fingerprint;    /* a hash of all messages and their times */
  struct pileup pileup;    /* messages that were sent and not yet read */
  struct bytes *journal;   /* NULL, or where each event is written as a line of JSON */
  int has_whole_journal;   /* the journal does not cut long segments */
  int64_t journal_full_us; /* when the journal reached its limit; 0 before that */
  uint64_t journaled_ids;  /* the journal has no message with this id or a higher one */
  struct bytes drops;      /* the messages of the journal that were dropped, see drops.h */

  /* NULL, or sees each message when it is sent. */
  void (*observe)(void *ctx, const struct endpoint *src, const struct endpoint *dest,
                  struct slice line);
  void *observe_ctx;

  /* The same for a second listener. */
  void (*tap)(void *ctx, const struct endpoint *src, const struct endpoint *dest,
              struct slice line);
  void *tap_ctx;

  /* NULL, or sees each message when it arrives. */
  enum interception (*intercept)(void *ctx, const struct endpoint *src, const struct endpoint *dest,
                                 uint64_t id, struct slice line);
  void *intercept_ctx;
};

#endif
