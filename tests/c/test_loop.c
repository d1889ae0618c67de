/* A node on real pipes, while system calls are interrupted, transfer less than asked, or fail. No
 * reply may be lost or doubled, unless the loop reports an error. */
#include "unit.h"

#include "bind/bind.h"
#include "failing_calls.h"
#include "node/loop.h"
#include "temp_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { READ_END, WRITE_END, COUNT = 12 };

static const char script[] =
  "local node = require 'hearsay' "
  "node.on('echo', function(msg) return {type='echo_ok', n=msg.body.n} end) "
  "node.on('late', function(msg) node.sleep(0.001) node.log('late') "
  "return {type='late_ok', n=msg.body.n} end)";

struct run {
  int result;
  struct error error;
  long faults;              /* calls that failed or transferred less */
  int replies[COUNT + 1];   /* per msg_id, from 1 */
  struct bytes output, log; /* of the node */
};

static void run_free(struct run *r)
{
  bytes_free(&r->output);
  bytes_free(&r->log);
}

static void write_input(int fd)
{
  char text[4096];
  size_t length = 0;
  for (int i = 1; i <= COUNT; i++) {
    const char *body = i == 1       ? "init\",\"node_id\":\"n1\",\"node_ids\":[\"n1\"],\"n\":\""
                       : i % 3 == 0 ? "late\",\"n\":\""
                                    : "echo\",\"n\":\"";
    length += (size_t)snprintf(
      text + length, sizeof text - length,
      "{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"msg_id\":%d,\"type\":\"%s%050d\"}}\n", i, body,
      i);
  }
  assert_true(length < sizeof text);
  length--; /* the last line has no newline */
  assert_int_equal(write(fd, text, length), length);
}

/* Reads a pipe to its end. */
static void drain(int fd, struct bytes *into)
{
  ssize_t n;
  do {
    assert_int_equal(bytes_reserve(into, 65536), 0);
    n = read(fd, into->data + into->length, 65536);
    assert_true(n >= 0);
    into->length += (size_t)n;
  } while (n > 0);
}

/* Counts the replies. The last line may be incomplete only if `is_cut`. */
static void count_replies(struct run *r, int is_cut)
{
  const char *at = r->output.data, *end = at + r->output.length, *newline;
  for (; at < end && (newline = memchr(at, '\n', (size_t)(end - at))) != NULL; at = newline + 1) {
    static const char number[] = "\"in_reply_to\":";
    char line[512];
    assert_in_range(newline - at, 1, (long)sizeof line - 1);
    memcpy(line, at, (size_t)(newline - at));
    line[newline - at] = '\0';
    const char *found = strstr(line, number);
    assert_non_null(found);
    long id = strtol(found + sizeof number - 1, NULL, 10);
    assert_in_range(id, 1, COUNT);
    assert_string_equal(line + strlen(line) - 2, "}}");
    assert_null(strstr(line, "error"));
    r->replies[id]++;
  }
  assert_true(at == end || is_cut);
}

/* A fault while the loop runs; all zeroes is none. */
struct fault {
  enum failing_call call;
  int error;         /* of the failing call; 0: none fails */
  long n;            /* calls before it that succeed */
  size_t most_bytes; /* per read and write; 0: any number */
};

/* Runs the loop from the beginning to the end of input. */
static void run(struct run *r, struct fault fault)
{
  struct posix world;
  struct temp_file file;
  struct state_options options = {.open_modules = bind_modules, .root = "."};
  int in[2], out[2], diagnostics[2];
  *r = (struct run){0};
  assert_int_equal(pipe(in) | pipe(out) | pipe(diagnostics), 0);
  write_input(in[WRITE_END]);
  assert_int_equal(close(in[WRITE_END]), 0);
  temp_file_script(&file, script);
  posix_init(&world, in[READ_END], out[WRITE_END], diagnostics[WRITE_END], NULL);
  struct platform platform = posix_platform(&world);
  struct node *node = node_new(&platform, &options, 0, &r->error);
  assert_non_null(node);
  assert_int_equal(node_load(node, file.path, 0, NULL, &r->error), 0);
  temp_file_remove(&file);
  if (fault.most_bytes != 0)
    failing_calls_shorten(fault.most_bytes);
  if (fault.error != 0)
    failing_calls_set(fault.call, fault.n, fault.error);
  r->result = loop_run(node, &world, &r->error);
  r->faults = failing_calls_off();
  node_free(node);
  posix_free(&world);
  assert_int_equal(close(out[WRITE_END]) | close(diagnostics[WRITE_END]), 0);
  drain(out[READ_END], &r->output);
  drain(diagnostics[READ_END], &r->log);
  assert_int_equal(close(in[READ_END]) | close(out[READ_END]) | close(diagnostics[READ_END]), 0);
}

/* All messages were answered once, and all diagnostics were written. */
static void assert_all_answered(struct run *r)
{
  if (r->result != 0)
    fail_msg("%s", r->error.text);
  count_replies(r, 0);
  for (int i = 1; i <= COUNT; i++)
    assert_int_equal(r->replies[i], 1);
  int lines = 0;
  for (size_t i = 0; i < r->log.length; i++)
    lines += r->log.data[i] == '\n';
  assert_int_equal(lines, COUNT / 3);
}

TEST(interrupted_calls_lose_nothing)
{
  static const struct {
    enum failing_call call;
    int error;
    long least; /* calls that a run makes */
  } cases[] = {
    {CALL_READ, EINTR, 2},   {CALL_READ, EAGAIN, 2}, {CALL_WRITE, EINTR, 5},
    {CALL_WRITE, EAGAIN, 5}, {CALL_POLL, EINTR, 2},  {CALL_POLL, ENOMEM, 2},
  };
  struct run r;
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    for (long n = 0;; n++) {
      run(&r, (struct fault){cases[i].call, cases[i].error, n, 0});
      assert_all_answered(&r);
      run_free(&r);
      if (r.faults == 0) {
        assert_true(n >= cases[i].least);
        break;
      }
    }
  }
}

TEST(partial_reads_and_writes_lose_nothing)
{
  struct run r;
  for (size_t bytes = 1; bytes < 200; bytes = bytes * 3 / 2 + 1) {
    for (long n = 0; n < 50; n += 7) {
      run(&r, (struct fault){CALL_WRITE, EAGAIN, n, bytes});
      assert_true(r.faults > (long)(1000 / bytes));
      assert_all_answered(&r);
      run_free(&r);
    }
  }
}

TEST(fatal_errors_are_reported)
{
  static const struct {
    enum failing_call call;
    int error, result;
    const char *text;
  } cases[] = {
    {CALL_READ, EIO, -1, "cannot read standard input: Input/output error"},
    {CALL_WRITE, EIO, -1, "cannot write to standard output: Input/output error"},
    {CALL_WRITE, EPIPE, 0, ""},
    {CALL_WRITE, ECONNRESET, 0, ""},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    int ended_early = 0;
    struct run r;
    for (long n = 0;; n++) {
      run(&r, (struct fault){cases[i].call, cases[i].error, n, 0});
      count_replies(&r, 1);
      for (int k = 1; k <= COUNT; k++)
        assert_in_range(r.replies[k], 0, 1);
      if (r.result != 0)
        assert_string_equal(r.error.text, cases[i].text);
      ended_early += r.result == cases[i].result && r.replies[COUNT] == 0;
      run_free(&r);
      if (r.faults == 0)
        break;
    }
    assert_int_equal(r.result, 0);
    assert_true(ended_early > 0);
  }
}

/* The node gives up diagnostics that it cannot write. */
TEST(diagnostics_that_cannot_be_written)
{
  struct posix world;
  int ends[2];
  struct bytes got = {0};
  assert_int_equal(pipe(ends), 0);
  posix_init(&world, STDIN_FILENO, STDOUT_FILENO, ends[WRITE_END], NULL);
  struct platform p = posix_platform(&world);
  failing_calls_set_all(CALL_WRITE, 0, EAGAIN);
  failing_calls_set_all(CALL_POLL, 0, EINTR); /* ends the wait for the reader */
  p.vtable->log(p.ctx, SLICE("lost"));
  assert_int_equal(failing_calls_off(), 2);
  failing_calls_set_all(CALL_WRITE, 0, EIO);
  p.vtable->log(p.ctx, SLICE("lost"));
  assert_int_equal(failing_calls_off(), 1);
  failing_calls_set(CALL_WRITE, 1, EINTR);
  failing_calls_shorten(3);
  p.vtable->log(p.ctx, SLICE("not lost"));
  assert_true(failing_calls_off() > 2);
  posix_free(&world);
  assert_int_equal(close(ends[WRITE_END]), 0);
  drain(ends[READ_END], &got);
  assert_true(slice_equal(bytes_slice(&got), SLICE("not lost\n")));
  assert_int_equal(close(ends[READ_END]), 0);
  bytes_free(&got);
}
