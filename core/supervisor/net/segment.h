/* segment.h - what travels between sockets, and its form as a message of the simulator:
 *
 *   {"src":"n0","dest":"n1","body":{"type":"tcp_data","port":2380,"src_id":7,..}}
 *
 * The body has the fields of struct segment that are not 0. In `data`, % and the bytes outside of
 * printable ASCII are written as %XX. lua/sim/server/segments.lua is the clients' side. */
#ifndef HEARSAY_SUPERVISOR_NET_SEGMENT_H
#define HEARSAY_SUPERVISOR_NET_SEGMENT_H

#include "base/bytes.h"

enum segment_kind {
  SEGMENT_SYN,    /* asks for a connection */
  SEGMENT_ACCEPT, /* grants it */
  SEGMENT_DATA,
  SEGMENT_FIN, /* the sender's stream ends at `seq` */
  SEGMENT_ACK,
  SEGMENT_PROBE, /* asks for an acknowledgement */
  SEGMENT_RESET,
  SEGMENT_UDP,
  SEGMENT_REFUSED, /* nobody has the port of a datagram */
  SEGMENT_KINDS
};

struct segment {
  enum segment_kind kind;
  uint32_t src_ip, dest_ip;
  int64_t port;            /* that listens, or that a datagram goes to */
  int64_t from;            /* the sender's port, in a SYN and a datagram */
  int64_t is_reply;        /* it comes from the side that has `port` */
  int64_t src_id, dest_id; /* of the two sockets */
  int64_t seq;             /* the place of `data` in the sender's stream */
  int64_t ack;             /* the sender has all bytes before this place; a FIN counts as one */
  int64_t limit;           /* and has room up to this place */
  int64_t tos, ttl;        /* of a datagram; 0: the usual ones */
  int64_t wants_quote;     /* a refusal must have the beginning of its data */
  struct slice data;
};

/* All zeroes is an empty queue. It owns copies of its segments. */
struct segment_queue {
  struct queued_segment *first, *last;
  size_t bytes; /* of their data, and some more for each */
};

struct queued_segment {
  struct queued_segment *next;
  struct segment segment;
  int64_t arrived_at; /* on the wall clock; only for datagrams */
  char data[];
};

void segment_push(struct segment_queue *q, const struct segment *g);

/* Takes the first one off a queue. The caller frees it. Returns NULL if there is none. */
struct queued_segment *segment_pop(struct segment_queue *q);

void segment_clear(struct segment_queue *q);

/* Sends a segment to its address. One for the node itself waits in segment_looped(). */
void segment_send(const struct segment *g);
struct segment_queue *segment_looped(void);

/* Writes the beginning of a message from this node, up to the type in its body. */
void segment_begin_message(const char *dest, const char *type);

/* The bytes for which the text of `data` stands. They are valid until the next call. */
struct slice segment_unescape(struct slice text);

/* Reads a message. Its data is valid until the next call. Returns 0, or -1 if it is no segment. */
int segment_read(struct slice line, struct segment *g);

#endif
