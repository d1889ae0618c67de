/* pair.h - what the program has in place of a network socket: one end of a pair of Unix sockets. We
 * keep the other end. So read, epoll, dup, fork and close are the kernel's own.
 *
 * The bytes of a connection flow through the pair. Other sockets use it only to become readable.
 * `copy` is our copy of the program's end. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_PAIR_H
#define HEARSAY_SIM_SUPERVISOR_NET_PAIR_H

#include "sim/supervisor/net/sock.h"

/* Gives the program its end, with the flags of socket(). Returns the descriptor, or -errno. */
long pair_open(struct thread *t, struct sock *s, long flags);

/* Attaches an existing pair to a socket, which then owns `ours`. Returns 0, or -1 with errno
 * set. */
[[nodiscard]] int pair_attach(struct sock *s, int ours, int copy);

/* Gives the pair the sizes that the options ask for. */
void pair_resize(const struct sock *s, int copy);

/* Returns a new copy of the program's end, which the caller closes; or -1. */
[[nodiscard]] int pair_borrow(const struct sock *s);

/* Moves s->in.bytes into the pair, as far as there is room. */
void pair_fill(struct sock *s);
/* Moves the bytes that the program has not read from the pair back to the front of s->in.bytes. */
void pair_take_back(struct sock *s, int copy);

/* Wakes the threads that wait for the program's end. */
void pair_note_change(const struct sock *s);

/* Closes our end, so that the program's end reports a hang-up. If s->error is set, it reports an
 * error too. */
void pair_close(struct sock *s);

/* Returns s->error, and clears it. */
int pair_take_error(struct sock *s, int copy);

/* Makes the program's end readable. Each call causes a new edge for an edge-triggered epoll. */
void pair_set_readable(struct sock *s);
/* Undoes pair_set_readable. */
void pair_clear_readable(struct sock *s, int copy);

/* Makes the program's end unwritable, by filling its buffer. */
void pair_block_writes(int copy);
/* Undoes pair_block_writes. */
void pair_allow_writes(const struct sock *s);

/* Sets `hang_up` of the sockets that the program has closed. */
void pair_look_for_hang_ups(void);

#endif
