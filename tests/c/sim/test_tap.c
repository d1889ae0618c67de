#include "unit.h"

#include "network_fixture.h"
#include "sim/network/lookout.h"
#include "sim/network/tap.h"

#define VOTE "{\"body\":{\"type\":\"raft\",\"kind\":\"vote\"}}"
#define PING "{\"body\":{\"type\":\"ping\"}}"

TEST(a_tap_notes_all_that_nodes_send_until_it_stops)
{
  struct network_fixture f;
  struct tap tap = {0};
  struct tapped noted[2];
  network_open(&f, 0);
  tap_start(&tap, &f.network);
  network_tell(&f, 'a', 'b', VOTE, 10);
  network_tell(&f, 'k', 'a', PING, 10);
  network_tell(&f, 'a', 'k', PING, 10);
  assert_int_equal(tap.messages.length, sizeof noted);
  memcpy(noted, tap.messages.data, sizeof noted);
  assert_string_equal(noted[0].kind, "vote");
  assert_string_equal(noted[1].kind, "ping");
  assert_ptr_equal(noted[1].dest, network_of(&f, 'k'));
  tap_stop(&tap, &f.network);
  network_tell(&f, 'a', 'b', VOTE, 10);
  assert_int_equal(tap.messages.length, 0);
  network_close(&f);
}

TEST(a_lookout_sights_a_shape_once_while_it_is_usual)
{
  struct network_fixture f;
  struct lookout lookout = {0};
  network_open(&f, 0);
  lookout_start(&lookout, &f.network, 1000000);
  network_tell(&f, 'a', 'b', PING, 10);
  network_tell(&f, 'a', 'c', PING, 10);
  network_tell(&f, 'a', 'k', VOTE, 10); /* to a client */
  assert_int_equal(lookout.count, 1);
  network_tell(&f, 'a', 'b', VOTE, 10);
  assert_int_equal(lookout.count, 2);
  lookout_free(&lookout);
  network_close(&f);
}
