/* segment.h - what travels between sockets, and its form as a message of the simulator:
 *
 *   {"src":"n0","dest":"n1","body":{"type":"tcp_data","port":2380,"src_id":7,..}}
 *
 * The body has the fields of struct segment that are not 0. In `data`, % and the bytes outside of
 * printable ASCII are written as %XX. lua/sim/server/segments.lua is the clients' side. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_SEGMENT_H
#define HEARSAY_SIM_SUPERVISOR_NET_SEGMENT_H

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
  SEGMENT_REFUSED, /* no socket is bound to a datagram's port */
  SEGMENT_KINDS
};

struct segment {
  enum segment_kind kind;
  uint32_t src_ip, dest_ip;
  int64_t port;            /* the listener's port, or the destination port of a datagram */
  int64_t from;            /* the sender's port, in a SYN and a datagram */
  int64_t is_reply;        /* the segment comes from the side that has `port` */
  int64_t src_id, dest_id; /* the ids of the two sockets */
  int64_t seq;             /* the offset of `data` in the sender's stream */
  int64_t ack; /* the sender has received all bytes before this offset; a FIN counts as one byte */
  int64_t limit;       /* the sender has room up to this offset */
  int64_t tos, ttl;    /* for a datagram; 0 means the default */
  int64_t wants_quote; /* a refusal must quote the start of this datagram's data */
  struct slice data;
};

/* A queue of segments, which owns copies of them. A zeroed struct is an empty queue. */
struct segment_queue {
  struct queued_segment *first, *last;
  size_t bytes; /* the size of their data, plus an overhead for each segment */
};

struct queued_segment {
  struct queued_segment *next;
  struct segment segment;
  int64_t arrived_at; /* on the wall clock; only for datagrams */
  char data[];
};

void segment_push(struct segment_queue *q, const struct segment *g);

/* Removes the first segment from a queue and returns it, or returns NULL if the queue is empty. The
 * caller frees the segment. */
struct queued_segment *segment_pop(struct segment_queue *q);

void segment_clear(struct segment_queue *q);

/* Sends a segment to its destination. A segment for the node itself is queued in
 * segment_looped(). */
void segment_send(const struct segment *g);
struct segment_queue *segment_looped(void);

/* Writes the beginning of a message from this node, up to the type in its body. */
void segment_begin_message(const char *dest, const char *type);

/* Decodes the %XX escapes of a `data` field. The result is valid until the next call. */
struct slice segment_unescape(struct slice text);

/* Reads a message. Its data is valid until the next call. Returns 0, or -1 if it is no segment. */
[[nodiscard]] int segment_read(struct slice line, struct segment *g);

#endif
