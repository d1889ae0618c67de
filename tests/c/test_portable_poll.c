/* system_poll as it is compiled on macOS, over a model of Apple's poll. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <sys/select.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* Apple's poll never reports that the last writer of a named fifo has closed it. */
static int poll_without_hang_ups(struct pollfd *fds, nfds_t count, int timeout_ms)
{
  int ready = poll(fds, count, timeout_ms);
  for (nfds_t i = 0; ready > 0 && i < count; i++)
    if (fds[i].revents == POLLHUP) {
      fds[i].revents = 0;
      ready--;
    }
  return ready;
}

#undef __linux__
#define poll poll_without_hang_ups
#include "base/system.c" // NOLINT(bugprone-suspicious-include): to compile it with that model

#include "unit.h"

#include "temp_file.h"

TEST(it_reports_the_end_of_a_named_fifo)
{
  struct temp_file fifo;
  temp_file_script(&fifo, "");
  temp_file_remove(&fifo);
  assert_int_equal(mkfifo(fifo.path, 0600), 0);
  struct pollfd input = {.fd = open(fifo.path, O_RDONLY | O_NONBLOCK), .events = POLLIN};
  const int writer = open(fifo.path, O_WRONLY);
  temp_file_remove(&fifo);
  assert_int_equal(system_poll(&input, 1, 0), 0);
  assert_int_equal(close(writer), 0);
  assert_int_equal(system_poll(&input, 1, 0), 1);
  assert_true(input.revents != 0);
  assert_int_equal(close(input.fd), 0);
}

TEST(it_reports_a_closed_descriptor)
{
  int ends[2];
  assert_int_equal(pipe(ends), 0);
  assert_int_equal(close(ends[0]), 0);
  struct pollfd input = {.fd = ends[0], .events = POLLIN};
  assert_int_equal(system_poll(&input, 1, 0), 1);
  assert_int_equal(input.revents, POLLNVAL);
  assert_int_equal(close(ends[1]), 0);
}
