/* A server's TCP and its table of sockets, without a traced process. The test is both the program,
 * at the other end of each pair, and the peer n1, whose segments it writes by hand. */
#include "unit.h"

#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/datagrams.h"
#include "sim/supervisor/net/handshake.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/inflow.h"
#include "sim/supervisor/net/net.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/net/ports.h"
#include "sim/supervisor/net/tcp.h"
#include "sim/supervisor/net/tcp_calls.h"

#include <errno.h>
#include <unistd.h>

enum {
  OWN = 0x7f010001,
  PEER = 0x7f010002,
  PORT = 80,
  PEER_ID = 700,
  ROOM = 1000,
  MAX_SOCKETS = 16
};

struct fixture {
  struct clock clock;
  struct sock *listener;
};

static int ends[MAX_SOCKETS]; /* the program's, by the id of the socket; or 0 */

static struct sock *attach(struct sock *s)
{
  int pair[2];
  assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair), 0);
  assert_int_equal(pair_attach(s, pair[0], pair[1]), 0);
  ends[s->id] = pair[1];
  return s;
}

static void close_end(int64_t id)
{
  if (ends[id] != 0)
    assert_int_equal(close(ends[id]), 0);
  ends[id] = 0;
}

static struct sock *bound(enum sock_type type, uint32_t ip, int port)
{
  struct sock *s = attach(sock_add(type));
  s->ip = ip;
  s->port = port;
  return s;
}

static void begin(struct fixture *f)
{
  f->clock = (struct clock){0};
  node.clock = &f->clock;
  net_reset(1);
  hosts_add(SLICE("n0"), 1);
  hosts_add(SLICE("n1"), 0);
  f->listener = bound(SOCK_IS_TCP, 0, PORT);
  assert_int_equal(tcp_calls_listen(f->listener, ends[f->listener->id], 1), 0);
}

static void end(struct fixture *f)
{
  (void)f;
  for (int id = 0; id < MAX_SOCKETS; id++)
    close_end(id);
  net_reset(1);
  bytes_free(&node.segments);
  node.clock = NULL;
}

static void set(struct sock *s, enum option option, int value)
{
  assert_int_equal(options_store(s, &option_rows[option], value), 0);
}

/* Takes the next segment that the node has sent. */
static struct segment expect(enum segment_kind kind)
{
  struct segment g;
  net_pump();
  assert_true(node.segments.length > 0);
  const char *newline = memchr(node.segments.data, '\n', node.segments.length);
  const size_t length = (size_t)(newline - node.segments.data);
  assert_int_equal(segment_read((struct slice){node.segments.data, length}, &g), 0);
  bytes_consume(&node.segments, length + 1);
  assert_int_equal(g.kind, kind);
  return g;
}

static void expect_silence(void)
{
  net_pump();
  assert_int_equal(node.segments.length, 0);
}

/* Moves the clock to the next timer. Returns how far. */
static int64_t await_timer(struct fixture *f)
{
  const int64_t before = f->clock.now;
  f->clock.now = net_due();
  return f->clock.now - before;
}

static void arrive(const struct sock *s, struct segment g)
{
  g.src_ip = PEER;
  g.dest_ip = OWN;
  g.src_id = s->peer_id != 0 ? s->peer_id : PEER_ID;
  g.dest_id = s->id;
  tcp_take(&g);
}

static void send_syn(int port, int id)
{
  tcp_take(&(struct segment){SEGMENT_SYN, PEER, OWN, .port = port, .from = id, .src_id = id});
}

static struct sock *connect_peer(int id)
{
  send_syn(PORT, id);
  struct sock *s = sock_with_id(expect(SEGMENT_ACCEPT).src_id);
  arrive(s, (struct segment){SEGMENT_ACK, .limit = ROOM});
  return s;
}

static struct sock *accepted(const struct fixture *f)
{
  struct sock *s = connect_peer(PEER_ID);
  assert_ptr_equal(handshake_first_waiting(f->listener), s);
  s->listener = NULL;
  return attach(s);
}

static void program_writes(struct sock *s, struct slice data)
{
  assert_int_equal(send(ends[s->id], data.data, data.length, 0), data.length);
  s->has_unread = 1;
}

static struct slice program_reads(const struct sock *s)
{
  static char data[ROOM];
  const ssize_t n = recv(ends[s->id], data, sizeof data, 0);
  return n < 0 ? SLICE("(nothing)") : (struct slice){data, (size_t)n};
}

/* --- opening ------------------------------------------------------------ */

TEST_WITH(queues_connections_in_order_up_to_the_backlog, struct fixture *f)
{
  const struct sock *first = connect_peer(1);
  (void)connect_peer(2);
  send_syn(PORT, 3);
  expect_silence();
  assert_ptr_equal(handshake_first_waiting(f->listener), first);
  close_end(f->listener->id);
  assert_int_equal(expect(SEGMENT_RESET).dest_id, 1);
  assert_int_equal(expect(SEGMENT_RESET).dest_id, 2);
  send_syn(PORT, 4);
  assert_int_equal(expect(SEGMENT_RESET).dest_id, 4);
}

TEST_WITH(answers_a_repeated_syn_from_the_same_socket, struct fixture *f)
{
  send_syn(PORT, PEER_ID);
  const int64_t id = expect(SEGMENT_ACCEPT).src_id;
  send_syn(PORT, PEER_ID);
  assert_int_equal(expect(SEGMENT_ACCEPT).src_id, id);
  assert_null(handshake_first_waiting(f->listener));
}

TEST_WITH(gives_a_connect_up_after_tcp_syncnt_retries, struct fixture *f)
{
  struct sock *s = bound(SOCK_IS_TCP, OWN, 5000);
  s->peer_ip = PEER;
  set(s, OPTION_SYN_RETRIES, 2);
  handshake_begin(s, ends[s->id]);
  for (int retry = 0; retry <= 2; retry++) {
    (void)expect(SEGMENT_SYN);
    assert_int_equal(await_timer(f), SECOND << retry);
  }
  expect_silence();
  assert_int_equal(s->error, ETIMEDOUT);
}

TEST_WITH(defers_a_silent_connection_and_forgets_one_that_is_reset, struct fixture *f)
{
  set(f->listener, OPTION_DEFER_ACCEPT_S, 2);
  arrive(connect_peer(1), (struct segment){.kind = SEGMENT_RESET});
  const struct sock *silent = connect_peer(2);
  assert_null(handshake_first_waiting(f->listener));
  assert_int_equal(await_timer(f), 3 * SECOND);
  expect_silence();
  assert_ptr_equal(handshake_first_waiting(f->listener), silent);
  assert_int_equal(sock_active.count, 2);
}

/* --- streams ------------------------------------------------------------ */

TEST_WITH(orders_segments_that_overlap_and_repeat, struct fixture *f)
{
  const struct sock *s = accepted(f);
  char stream[ROOM];
  struct rng random;
  rng_init(&random, 1, "segments");
  for (int i = 0; i < ROOM; i++)
    stream[i] = (char)rng_next(&random);
  arrive(s, (struct segment){SEGMENT_FIN, .seq = ROOM});
  for (int i = 0; i < 500; i++) {
    const int64_t at = 25 * (int64_t)rng_below(&random, ROOM / 25 - 1);
    arrive(s, (struct segment){SEGMENT_DATA, .seq = at, .data = {stream + at, 50}});
  }
  assert_slice_equal(program_reads(s), (struct slice){stream, ROOM});
  assert_slice(program_reads(s), "");
  assert_int_equal(expect(SEGMENT_ACK).ack, ROOM + 1);
}

TEST_WITH(retransmits_what_is_not_acknowledged_and_backs_off, struct fixture *f)
{
  struct sock *s = accepted(f);
  program_writes(s, SLICE("hello"));
  assert_slice(expect(SEGMENT_DATA).data, "hello");
  arrive(s, (struct segment){SEGMENT_ACK, .ack = 2});
  expect_silence();
  for (int retry = 0; retry < 3; retry++) {
    assert_int_equal(await_timer(f) / MS, 200 << retry);
    assert_slice(expect(SEGMENT_DATA).data, "llo");
  }
  arrive(s, (struct segment){SEGMENT_ACK, .ack = 5});
  expect_silence();
  assert_int_equal(net_due(), NEVER);
}

TEST_WITH(keeps_to_the_window_and_probes_a_full_one, struct fixture *f)
{
  static const char data[ROOM + 10];
  struct sock *s = accepted(f);
  program_writes(s, (struct slice){data, sizeof data});
  assert_int_equal(expect(SEGMENT_DATA).data.length, ROOM);
  arrive(s, (struct segment){SEGMENT_ACK, .ack = ROOM, .limit = ROOM});
  expect_silence();
  (void)await_timer(f);
  (void)expect(SEGMENT_PROBE);
  arrive(s, (struct segment){SEGMENT_ACK, .ack = ROOM, .limit = 2 * ROOM});
  assert_int_equal(expect(SEGMENT_DATA).data.length, 10);
}

TEST_WITH(holds_bytes_back_below_the_low_water_mark, struct fixture *f)
{
  set(f->listener, OPTION_LOW_WATER, 3);
  const struct sock *s = accepted(f);
  arrive(s, (struct segment){SEGMENT_DATA, .data = SLICE("ab")});
  assert_slice(program_reads(s), "(nothing)");
  assert_int_equal(inflow_unread(s, ends[s->id]), 2);
  arrive(s, (struct segment){SEGMENT_DATA, .seq = 2, .data = SLICE("c")});
  assert_slice(program_reads(s), "abc");
}

/* --- ending ------------------------------------------------------------- */

TEST_WITH(closes_after_the_last_bytes_and_forgets_a_silent_peer, struct fixture *f)
{
  struct sock *s = accepted(f);
  program_writes(s, SLICE("bye"));
  close_end(s->id);
  assert_slice(expect(SEGMENT_DATA).data, "bye");
  assert_int_equal(expect(SEGMENT_FIN).seq, 3);
  arrive(s, (struct segment){SEGMENT_ACK, .ack = 4});
  expect_silence();
  assert_int_equal(await_timer(f), 60 * SECOND);
  expect_silence();
  assert_int_equal(sock_active.count, 1);
}

TEST_WITH(resets_a_connection_that_is_closed_with_unread_bytes, struct fixture *f)
{
  const struct sock *s = accepted(f);
  arrive(s, (struct segment){SEGMENT_DATA, .data = SLICE("unread")});
  close_end(s->id);
  assert_int_equal(expect(SEGMENT_RESET).dest_id, PEER_ID);
}

TEST_WITH(ends_a_connection_whose_keep_alive_gets_no_answer, struct fixture *f)
{
  set(f->listener, OPTION_KEEP_ALIVE, 1);
  set(f->listener, OPTION_KEEP_COUNT, 1);
  const struct sock *s = accepted(f);
  assert_int_equal(await_timer(f), 7200 * SECOND);
  (void)expect(SEGMENT_PROBE);
  assert_int_equal(await_timer(f), 75 * SECOND);
  (void)expect(SEGMENT_RESET);
  assert_int_equal(s->error, ETIMEDOUT);
}

/* --- the table ---------------------------------------------------------- */

TEST_WITH(finds_a_dead_socket_only_by_its_inode, struct fixture *f)
{
  struct sock *s = accepted(f);
  assert_ptr_equal(sock_with_id(s->id), s);
  connection_end(s, ECONNRESET);
  sock_sweep();
  assert_null(sock_with_id(s->id));
  assert_ptr_equal(sock_with_inode(s->inode), s);
}

TEST_WITH(repeats_ids_only_in_a_new_run, struct fixture *f)
{
  const int64_t first = f->listener->id;
  sock_reset(0);
  assert_true(sock_add(SOCK_IS_TCP)->id > first);
  sock_reset(1);
  assert_int_equal(sock_add(SOCK_IS_TCP)->id, first);
}

TEST_WITH(shares_a_port_only_if_both_sockets_agree, struct fixture *f)
{
  struct sock *s = sock_add(SOCK_IS_TCP);
  assert_false(ports_is_taken(sock_add(SOCK_IS_UDP), OWN, PORT));
  set(s, OPTION_REUSE_PORT, 1);
  assert_true(ports_is_taken(s, OWN, PORT));
  set(f->listener, OPTION_REUSE_PORT, 1);
  assert_false(ports_is_taken(s, OWN, PORT));
  (void)bound(SOCK_IS_TCP, OWN, 32768);
  assert_int_equal(ports_assign(s), 0);
  assert_int_equal(s->port, 32769);
}

TEST_WITH(gives_a_datagram_to_the_best_fit_while_it_has_room, struct fixture *f)
{
  const struct segment g = {SEGMENT_UDP, PEER, OWN, .port = f->listener->port};
  struct sock *exact = bound(SOCK_IS_UDP, OWN, PORT), *any = bound(SOCK_IS_UDP, 0, PORT);
  options_force_buffer(exact, OPTION_RECEIVE_BUFFER, 500 * 768 / 2);
  for (int i = 0; i < 503; i++)
    datagrams_take(&g);
  assert_int_equal(exact->drops, 3);
  set(exact, OPTION_INTERFACE, 1);
  assert_ptr_equal(ports_receiver_of(&g), any);
}

TEST(has_one_row_for_each_option)
{
  for (const struct option_row *row = option_rows; row->text != NULL; row++)
    assert_ptr_equal(options_find(row->level, row->name), row);
}
