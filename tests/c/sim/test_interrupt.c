#include "unit.h"

#include "sim/interrupt.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

/* Runs a function in a child process, because an interrupt cannot be undone. Returns the exit
 * status, or minus the signal that ended the child. */
static int in_child(int (*run)(void))
{
  int status;
  pid_t pid = fork();
  if (pid == 0)
    _exit(run());
  assert_true(pid > 0);
  assert_int_equal(waitpid(pid, &status, 0), pid);
  return WIFSIGNALED(status) ? -WTERMSIG(status) : WEXITSTATUS(status);
}

/* Returns 1 if the signal is reported after it came, and not before. */
static int note(int signal_number)
{
  interrupt_watch();
  int before = interrupt_came();
  (void)raise(signal_number);
  return !before && interrupt_came();
}

static int note_interrupt(void)
{
  return note(SIGINT);
}

static int note_request(void)
{
  return note(SIGTERM);
}

/* timeout(1) signals the process, and then its group. */
static int interrupt_doubly(void)
{
  int noted = note(SIGINT);
  (void)raise(SIGINT);
  (void)raise(SIGTERM);
  return noted;
}

static int interrupt_twice(void)
{
  (void)interrupt_doubly();
  (void)usleep(250 * 1000);
  (void)raise(SIGINT);
  return 0;
}

TEST(an_interrupt_is_reported)
{
  assert_int_equal(interrupt_came(), 0);
  assert_int_equal(in_child(note_interrupt), 1);
  assert_int_equal(in_child(note_request), 1);
}

TEST(a_second_interrupt_ends_the_process)
{
  assert_int_equal(in_child(interrupt_doubly), 1);
  assert_int_equal(in_child(interrupt_twice), -SIGINT);
}

static int compute_for_ever(void)
{
  (void)close(STDERR_FILENO);
  (void)note(SIGINT);
  while (interrupt_came())
    continue;
  return 0;
}

TEST(a_process_that_goes_on_computing_ends)
{
  assert_int_equal(in_child(compute_for_ever), 2);
}
