#include "unit.h"

#include "sim/observers/memory_watch.h"

#include <sys/wait.h>
#include <unistd.h>

TEST(ends_a_process_that_is_too_large_with_its_latest_words)
{
  int ends[2], status;
  char said[32] = "";
  assert_int_equal(pipe(ends), 0);
  const pid_t child = fork();
  if (child == 0) {
    (void)dup2(ends[1], STDERR_FILENO);
    memory_watch(UINT64_MAX, SLICE("first"));
    memory_watch(1, SLICE("too large"));
    (void)sleep(60);
    _exit(0);
  }
  (void)close(ends[1]);
  assert_int_equal(read(ends[0], said, sizeof said - 1), 9);
  (void)close(ends[0]);
  assert_int_equal(waitpid(child, &status, 0), child);
  assert_int_equal(WEXITSTATUS(status), 255);
  assert_string_equal(said, "too large");
}
