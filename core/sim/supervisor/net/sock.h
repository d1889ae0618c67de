/* sock.h - a socket of a server, and the table of all of them. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_SOCK_H
#define HEARSAY_SIM_SUPERVISOR_NET_SOCK_H

#include "sim/supervisor/net/segment.h"
#include "sim/supervisor/tracee/node.h"

#include <sys/socket.h>
#include <sys/time.h>

enum sock_type { SOCK_IS_TCP, SOCK_IS_UDP, SOCK_IS_NETLINK };

enum sock_state {
  SOCK_FRESH, /* UDP and netlink sockets stay in this state until they are closed */
  SOCK_LISTENING,
  SOCK_CONNECTING, /* it has sent a SYN */
  SOCK_HALF_OPEN,  /* it has answered a SYN */
  SOCK_OPEN,
  SOCK_DEAD /* the network no longer knows it. The program may still have its descriptor */
};

enum { SOCK_OPTIONS = 160 };

struct sock_options {
  char is_given[SOCK_OPTIONS]; /* for each row of options.h */
  int values[SOCK_OPTIONS];
  struct linger linger;
  struct timeval receive_timeout, send_timeout;
  bool is_reno; /* the name of its congestion control, which has no effect */
};

/* The stream that a connection sends. */
struct outflow {
  struct bytes bytes;         /* from `acked` on */
  int64_t acked, sent, limit; /* offsets in the stream */
  bool has_ended;             /* no more bytes will follow those in `bytes` */
  bool is_fin_sent, is_fin_acked;
  /* The offset whose ack is being timed, or 0 for none, and when it was sent. */
  int64_t timed_place, timed_at;
  int64_t round_trip, deviation; /* smoothed; 0 before the first */
  int64_t waiting_since;         /* when the wait for an acknowledgement began */
  int retransmissions;
};

/* The stream that a connection receives. */
struct inflow {
  struct bytes bytes; /* in order, and not yet in the pair */
  int64_t received;   /* see `ack` of struct segment */
  int64_t told_limit; /* the `limit` in the last segment that we sent */
  bool has_fin, is_fin_told;
};

struct sock {
  int64_t id; /* unique in the node's run, so that an old segment finds no new socket */
  enum sock_type type;
  enum sock_state state;
  int error; /* an error that the program has not been told yet */
  struct sock_options options;

  uint32_t ip, peer_ip; /* an `ip` of 0 means any address; a `peer_ip` of 0 means no peer */
  int port, peer_port;  /* 0: none */
  uint32_t bound_ip;    /* as the program gave them to bind */
  int bound_port;

  /* Its pair: see pair.h. */
  int ours;           /* -1 before accept, and when the pair is closed */
  ino_t inode;        /* of the program's end; 0 before accept */
  int user, user_fd;  /* the process and descriptor of the program's last call */
  int pieces;         /* writes to our end since we last emptied the program's */
  bool has_reader;    /* a thread waits for more bytes than poll can tell */
  bool has_unread;    /* our end may have bytes, or the end of the stream */
  uint32_t hang_up;   /* EPOLLHUP and EPOLLERR, once our end has them */
  bool is_closed;     /* by the program */
  bool is_held;       /* only during sock_sweep */
  bool is_write_shut; /* by shutdown */
  bool is_read_shut;  /* by shutdown */
  /* The error for another connect; 0 until the first connect has reported its result. */
  int reconnect_error;

  struct segment_queue queue;  /* datagrams, or segments that came early */
  struct segment_queue errors; /* refusals, for IP_RECVERR */
  int drops;                   /* datagrams that found the queue full */
  /* The header of a corked datagram, whose data collects in `out.bytes`. Its port is 0 if there is
   * none. */
  struct segment corked;

  int backlog;           /* of a listener */
  struct sock *listener; /* the listener of a connection, until that is accepted */
  int64_t ticket;        /* its order in the accept queue; 0 while it is half open or deferred */

  int64_t peer_id;
  bool is_passive; /* the peer has opened the connection */
  struct outflow out;
  struct inflow in;
  int retries;      /* since the peer was last heard */
  int64_t heard_at; /* when the peer was last heard */
  int64_t timeout;  /* the current retransmission time-out */
  int64_t retry_at, ack_at, probe_at, expires_at;
  int64_t deferred_until; /* see TCP_DEFER_ACCEPT */

  /* See resets.h. */
  bool is_doomed;       /* it was open when the resets began */
  int replies_to_reset; /* counts down to the reply that is lost; 0 if not drawn yet */
};

/* The sockets that need attention, oldest first. The array moves when one is added. */
struct sock_list {
  struct sock **items;
  int count;
};
extern struct sock_list sock_active;

/* Frees all sockets. Ids start again from 1 only in a new run. */
void sock_reset(bool is_new_run);

struct sock *sock_add(enum sock_type type);

/* Returns the socket in sock_active with this id, or NULL. */
struct sock *sock_with_id(int64_t id);
/* Returns the socket whose end in the program has this inode, or NULL. */
struct sock *sock_with_inode(ino_t inode);

void sock_set_inode(struct sock *s, ino_t inode);

/* Removes the dead sockets without a pair from the active list. From time to time it also frees the
 * removed sockets that no process has open. */
void sock_sweep(void);

#endif
