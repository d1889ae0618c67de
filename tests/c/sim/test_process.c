/* Input, output, pauses and the end of a child process. System calls that fail meanwhile leave no
 * process and no descriptor. */
#include "unit.h"

#include "failing_alloc.h"
#include "failing_calls.h"
#include "sim/members/process.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { PATIENCE_MS = 90000, MOMENT_MS = 50 };

/* Whether there are data, or an end, within this time. */
static int is_readable(int fd, int timeout_ms)
{
  struct pollfd look = {.fd = fd, .events = POLLIN};
  return poll(&look, 1, timeout_ms) > 0;
}

static void start(struct process *p, const char *script)
{
  struct error e = {""};
  char *words[] = {(char[]){"sh"}, (char[]){"-c"}, (char *)(uintptr_t)script, NULL};
  if (process_start(p, words, &e) != 0)
    fail_msg("%s", e.text);
}

static void feed(struct process *p, const char *line)
{
  assert_int_equal(process_feed(p, slice_of(line)), 0);
  assert_int_equal(process_flush(p), 0);
}

static void expect(struct process *p, enum process_stream stream, const char *text)
{
  struct slice line;
  while (lines_next(&p->lines[stream], &line) != LINES_LINE) {
    assert_true(is_readable(p->from[stream], PATIENCE_MS));
    (void)process_read(p, stream);
  }
  assert_true(slice_equal(line, slice_of(text)));
}

/* The stream ends, with `last` behind its last newline. */
static void expect_end(struct process *p, enum process_stream stream, const char *last)
{
  struct slice line = {0};
  while (process_read(p, stream) >= 0)
    assert_true(is_readable(p->from[stream], PATIENCE_MS));
  assert_int_equal(lines_next(&p->lines[stream], &line), LINES_MORE);
  (void)lines_last(&p->lines[stream], &line);
  assert_true(slice_equal(line, slice_of(last)));
}

static void assert_ended(struct process *p, const char *expected)
{
  struct error how = {""};
  assert_int_equal(process_ended(p, &how), 0);
  assert_string_equal(how.text, expected);
  assert_int_equal(p->pid, 0);
}

TEST(output_and_diagnostics_are_apart)
{
  struct process p;
  start(&p, "echo 'out  $HOME*'; echo err >&2; printf unfinished; printf words >&2");
  expect(&p, PROCESS_ERR, "err");
  expect(&p, PROCESS_OUT, "out  $HOME*");
  expect_end(&p, PROCESS_OUT, "unfinished");
  expect_end(&p, PROCESS_ERR, "words");
  assert_ended(&p, "exited with status 0");
  process_kill(&p);
}

TEST(lines_go_through_in_pieces)
{
  enum { LINES = 2000, LENGTH = 1000 };
  struct process p;
  struct slice got;
  char line[LENGTH];
  start(&p, "exec cat");
  assert_int_equal(process_read(&p, PROCESS_OUT), 0); /* nothing yet */
  for (int i = 0; i < LINES; i++) {
    memset(line, 'a' + i % 26, LENGTH);
    assert_int_equal(process_feed(&p, (struct slice){line, LENGTH}), 0);
  }
  assert_int_equal(process_backlog(&p), LINES * (LENGTH + 1));
  for (int taken = 0; taken < LINES;) {
    assert_int_equal(process_flush(&p), 0);
    assert_true(is_readable(p.from[PROCESS_OUT], PATIENCE_MS));
    assert_int_equal(process_read(&p, PROCESS_OUT), 1);
    for (; lines_next(&p.lines[PROCESS_OUT], &got) == LINES_LINE; taken++) {
      memset(line, 'a' + taken % 26, LENGTH);
      assert_true(slice_equal(got, (struct slice){line, LENGTH}));
    }
  }
  assert_int_equal(process_backlog(&p), 0);
  process_kill(&p);
}

TEST(unread_input_waits)
{
  enum { LENGTH = 1 << 20 };
  static char line[LENGTH];
  struct process p;
  memset(line, 'x', LENGTH);
  start(&p, "exec sleep 100");
  assert_int_equal(process_feed(&p, (struct slice){line, LENGTH}), 0);
  assert_int_equal(process_flush(&p), 0);
  size_t backlog = process_backlog(&p); /* all but the content of the pipe */
  assert_in_range(backlog, 1, LENGTH - 1);
  feed(&p, "y");
  assert_int_equal(process_backlog(&p), backlog + 2);
  process_kill(&p);
  assert_int_equal(process_backlog(&p), 0);
}

TEST(a_paused_process_waits)
{
  struct process p;
  start(&p, "exec cat");
  feed(&p, "before");
  expect(&p, PROCESS_OUT, "before");
  process_pause(&p, 1);
  feed(&p, "meanwhile");
  assert_false(is_readable(p.from[PROCESS_OUT], MOMENT_MS));
  assert_int_equal(process_ended(&p, NULL), -1); /* it is stopped, not ended */
  process_pause(&p, 0);
  expect(&p, PROCESS_OUT, "meanwhile");
  process_kill(&p);
}

TEST(a_process_that_was_held_during_a_fork_continues)
{
  struct process p;
  for (long ns = 0; ns < 1500000; ns += 5000) {
    start(&p, "true | true | echo begun");
    (void)nanosleep(&(struct timespec){.tv_nsec = ns}, NULL);
    process_hold(&p);
    process_pause(&p, 0);
    expect(&p, PROCESS_OUT, "begun");
    process_kill(&p);
  }
}

TEST(closing_its_pipes_is_no_end)
{
  struct process p;
  start(&p, "exec <&-; echo closed; exec >&-; exec sleep 100");
  expect(&p, PROCESS_OUT, "closed");
  assert_int_equal(process_feed(&p, SLICE("x")), 0);
  assert_int_equal(process_flush(&p), -1); /* without a SIGPIPE */
  expect_end(&p, PROCESS_OUT, "");
  assert_int_equal(process_ended(&p, NULL), -1);
  process_kill(&p);
  process_kill(&p); /* may be repeated */
}

/* The pipe ends when no process holds its inherited write end any more. */
static void assert_all_gone(int ends[2])
{
  char byte;
  assert_true(is_readable(ends[0], PATIENCE_MS));
  assert_int_equal(read(ends[0], &byte, 1), 0);
  assert_int_equal(close(ends[0]), 0);
}

TEST(its_children_end_with_it)
{
  static const struct {
    const char *script;
    int is_paused;
    const char *how; /* how it ends by itself; NULL: the test kills it */
  } cases[] = {
    {"(sleep 100 & sleep 100) & echo begun; wait", 0, NULL},
    {"sleep 100 & echo begun; wait", 1, NULL},
    {"sleep 100 >/dev/null 2>&1 & echo begun; exit 4", 0, "exited with status 4"},
    {"sleep 100 >/dev/null 2>&1 & echo begun; kill -TERM $$", 0,
     "was killed by signal 15 (Terminated)"},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct process p;
    int ends[2];
    assert_int_equal(pipe(ends), 0);
    start(&p, cases[i].script);
    assert_int_equal(close(ends[1]), 0);
    expect(&p, PROCESS_OUT, "begun");
    process_pause(&p, cases[i].is_paused);
    if (cases[i].how != NULL) {
      expect_end(&p, PROCESS_OUT, "");
      assert_ended(&p, cases[i].how);
    }
    process_kill(&p);
    assert_all_gone(ends);
  }
}

#ifdef __linux__ /* elsewhere it only sees that its input ends */

/* Runs in a process that kills itself, and so cannot clean up. */
static void begin_and_be_killed(void)
{
  struct process p;
  start(&p, "echo begun; exec sleep 100");
  if (is_readable(p.from[PROCESS_OUT], PATIENCE_MS))
    (void)raise(SIGKILL);
  _exit(1);
}

TEST(it_dies_with_its_parent)
{
  int status, ends[2];
  assert_int_equal(pipe(ends), 0);
  pid_t pid = fork();
  if (pid == 0)
    begin_and_be_killed();
  assert_true(pid > 0);
  assert_int_equal(close(ends[1]), 0);
  assert_int_equal(waitpid(pid, &status, 0), pid);
  assert_true(WIFSIGNALED(status));
  assert_all_gone(ends);
}

#endif

/* --- faults ------------------------------------------------------------------ */

static int count_descriptors(void)
{
  enum { HIGHEST = 255 }; /* a new descriptor gets the lowest free number */
  int count = 0;
  for (int fd = 0; fd <= HIGHEST; fd++) {
    struct stat unused;
    count += fstat(fd, &unused) == 0;
  }
  return count;
}

static void assert_no_child(void)
{
  assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
  assert_int_equal(errno, ECHILD);
}

static int start_cat(struct process *p, struct error *e)
{
  char cat[] = "cat";
  char *const words[] = {cat, NULL};
  return process_start(p, words, e);
}

/* Sends a line through the child and back. Returns 0, or -1 if a pipe was closed. */
static int through_cat(struct process *p, const char *text)
{
  struct slice line;
  assert_int_equal(process_feed(p, slice_of(text)), 0);
  while (lines_next(&p->lines[PROCESS_OUT], &line) == LINES_MORE) {
    if (process_flush(p) != 0)
      return -1;
    if (process_backlog(p) == 0 && !is_readable(p->from[PROCESS_OUT], PATIENCE_MS))
      continue; /* interrupted */
    if (process_read(p, PROCESS_OUT) < 0)
      return -1;
  }
  assert_true(slice_equal(line, slice_of(text)));
  return 0;
}

TEST(a_start_that_is_refused_leaves_nothing)
{
  unit_need_wrapped_calls();
  static const struct {
    enum failing_call call;
    int error, calls;
    const char *text;
  } cases[] = {
    {CALL_PIPE, EMFILE, 4,
     "cat could not be started: Too many open files; raise the limit with ulimit -n"},
    {CALL_FCNTL, EINVAL, 16, "cat could not be started: Invalid argument"},
    {CALL_FORK, EAGAIN, 1, "cat could not be started: Resource temporarily unavailable"},
  };
  int descriptors = count_descriptors();
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct process p;
    struct error e;
    int result = -1;
    for (long n = 0; result != 0; n++) {
      e.text[0] = '\0';
      failing_calls_set(cases[i].call, n, cases[i].error);
      result = start_cat(&p, &e);
      (void)failing_calls_off();
      assert_int_equal(result, n < cases[i].calls ? -1 : 0);
      if (result == 0)
        break;
      assert_string_equal(e.text, cases[i].text);
      assert_int_equal(p.pid, 0);
      assert_int_equal(process_flush(&p), 0);
      assert_int_equal(process_read(&p, PROCESS_OUT), -1);
      process_kill(&p); /* may be repeated */
      assert_no_child();
      assert_int_equal(count_descriptors(), descriptors);
    }
    assert_int_equal(through_cat(&p, "hello"), 0);
    process_kill(&p);
    assert_no_child();
    assert_int_equal(count_descriptors(), descriptors);
  }
}

TEST(a_program_that_does_not_exist)
{
  unit_need_wrapped_calls();
  static const char *const cases[][2] = {
    {"./no-such-program", "./no-such-program could not be started: No such file or directory"},
    {"no-such-program", "no-such-program could not be started: No such file or directory"},
    {"/", "/ could not be started: Permission denied; chmod +x makes a file executable"},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct process p;
    struct error e;
    char *const words[] = {(char *)(uintptr_t)cases[i][0], NULL};
    failing_calls_set(CALL_READ, 0, EINTR);
    assert_int_equal(process_start(&p, words, &e), -1);
    assert_int_equal(failing_calls_off(), 1);
    assert_string_equal(e.text, cases[i][1]);
    assert_no_child();
  }
}

TEST(a_pipe_that_breaks_is_closed)
{
  unit_need_wrapped_calls();
  struct process p;
  assert_int_equal(start_cat(&p, NULL), 0);
  assert_int_equal(through_cat(&p, "one"), 0);
  failing_calls_set(CALL_READ, 0, EIO);
  assert_int_equal(process_read(&p, PROCESS_OUT), -1);
  assert_int_equal(failing_calls_off(), 1);
  assert_int_equal(p.from[PROCESS_OUT], -1);
  failing_calls_set(CALL_WRITE, 0, EPIPE);
  assert_int_equal(process_feed(&p, SLICE("two")), 0);
  assert_int_equal(process_flush(&p), -1);
  assert_int_equal(failing_calls_off(), 1);
  assert_int_equal(p.in, -1);
  assert_int_equal(process_flush(&p), 0);
  failing_calls_set(CALL_WAIT, 0, EINTR);
  process_kill(&p);
  assert_int_equal(failing_calls_off(), 1);
  assert_no_child();
}

/* Output is read later, and a line of input is queued as a whole or not at all. */
TEST(out_of_memory_loses_nothing)
{
  unit_need_wrapped_calls();
  struct process p;
  assert_int_equal(start_cat(&p, NULL), 0);
  assert_int_equal(process_feed(&p, SLICE("one")), 0);
  assert_int_equal(process_flush(&p), 0);
  assert_true(is_readable(p.from[PROCESS_OUT], PATIENCE_MS));
  size_t room = p.input.capacity - p.input.length;
  char *line = calloc(room, 1); /* fits, but not with its newline */
  assert_non_null(line);
  failing_alloc_after(0);
  int result = process_read(&p, PROCESS_OUT), fed = process_feed(&p, (struct slice){line, room});
  failing_alloc_off();
  free(line);
  assert_int_equal(result, PROCESS_NO_MEMORY);
  assert_int_equal(fed, -1);
  assert_int_equal(process_backlog(&p), 0);
  struct slice got;
  assert_int_equal(process_read(&p, PROCESS_OUT), 1);
  assert_int_equal(lines_next(&p.lines[PROCESS_OUT], &got), LINES_LINE);
  assert_true(slice_equal(got, SLICE("one")));
  assert_int_equal(through_cat(&p, "two"), 0);
  process_kill(&p);
}
