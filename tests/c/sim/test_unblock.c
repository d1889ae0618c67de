#include "unit.h"

/* The build compiles core/live only where libnats is installed, which this file does not need. */
#include "live/unblock.c" // NOLINT(bugprone-suspicious-include)

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

enum { BYTES = 10 };

static void *read_slowly_and_answer(void *end)
{
  const int fd = *(int *)end;
  char byte = 0;
  for (int i = 0; i < BYTES; i++) {
    (void)poll(NULL, 0, 100);
    (void)!read(fd, &byte, 1);
  }
  (void)!write(fd, &byte, 1);
  return NULL;
}

TEST(an_overdue_call_fails_only_once_the_peer_takes_no_more_bytes)
{
  int ends[2];
  char byte = 0;
  pthread_t peer;
  assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
  for (int i = 0; i < BYTES + 1; i++)
    assert_int_equal(write(ends[0], &byte, 1), 1);
  unblock_at(0, ends[0]);
  assert_int_equal(unblock_start(), 0);
  assert_int_equal(pthread_create(&peer, NULL, read_slowly_and_answer, &ends[1]), 0);
  assert_int_equal(read(ends[0], &byte, 1), 1);
  assert_int_equal(read(ends[0], &byte, 1), -1);
  assert_int_equal(errno, EINTR);
  unblock_never();
  assert_int_equal(pthread_join(peer, NULL), 0);
  (void)close(ends[0]);
  (void)close(ends[1]);
}
