/* A world whose node is a shell script in its own process. Runs end with an expected reply, so no
 * test depends on time. */
#include "unit.h"

#include "failing_alloc.h"
#include "failing_calls.h"
#include "sim/member.h"
#include "sim/world.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#define SECOND ((int64_t)1000000)
#define TO_ITSELF "{\"src\":\"n1\",\"dest\":\"n1\",\"body\":{}}"
#define REPLY "{\"src\":\"n1\",\"dest\":\"c\",\"body\":{\"type\":\"x_ok\"}}"

/* Writes REPLY for each line, and a word to stderr. */
static const char answers[] = "while read -r line; do echo word >&2; echo '" REPLY "'; done";

struct scene {
  struct world *world;
  struct endpoint *client;
  int replies, wanted, enough; /* enough: replies >= wanted */
};

static void take(void *ctx, struct slice line)
{
  struct scene *s = ctx;
  assert_int_equal(strncmp(line.data, REPLY, line.length), 0);
  s->enough = ++s->replies >= s->wanted;
}

/* Returns 0, or -1 with `e` filled. */
static int open_scene(struct scene *s, const char *script, struct error *e)
{
  const struct world_options options = {
    .kind = {.vtable = &member_of_process}, .root = ".", .patience_us = 300000};
  char sh[] = "sh", c[] = "-c";
  char *words[] = {sh, c, (char *)(uintptr_t)script};
  *s = (struct scene){.world = world_new(&options, e)};
  if (s->world == NULL)
    return -1;
  s->client = network_add(&s->world->network, ENDPOINT_CLIENT, SLICE("c"), take, s);
  if (s->client == NULL)
    return error_set(e, "out of memory");
  return world_add_node(s->world, SLICE("n1"), s->world->options.kind, 3, words, e);
}

/* Ends the world, which leaves no process. */
static void close_scene(struct scene *s)
{
  world_free(s->world);
  assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
  assert_int_equal(errno, ECHILD);
}

static int tell(struct scene *s, struct slice line)
{
  struct network *n = &s->world->network;
  return network_send(n, s->client, network_find(n, SLICE("n1")), line);
}

/* Sends messages and runs until all are answered. Returns 0, or -1 with `e` filled. */
static int converse(struct scene *s, int count, struct error *e)
{
  s->replies = s->enough = 0;
  s->wanted = count;
  for (int i = 0; i < count; i++)
    if (tell(s, SLICE("{\"src\":\"c\",\"dest\":\"n1\",\"body\":{\"type\":\"x\"}}")) != 0)
      return error_set(e, "out of memory");
  int result = world_run(s->world, s->world->schedule.now_us + 60 * SECOND, &s->enough, e);
  if (result == 0)
    assert_int_equal(s->replies, count);
  return result;
}

TEST(a_process_answers)
{
  unit_need_wrapped_calls();
  struct scene s;
  struct error e = {""};
  if (open_scene(&s, answers, &e) != 0 || converse(&s, 3, &e) != 0)
    fail_msg("%s", e.text);
  struct member *n1 = world_find(s.world, SLICE("n1"));
  assert_null(member_node(n1));
  assert_null(member_disk(n1));
  assert_int_equal(world_kill(n1), 0);
  assert_int_equal(world_start(n1, &e), 0);
  assert_int_equal(world_pause(n1, 1), 0);
  assert_int_equal(world_pause(n1, 0), 0);
  assert_int_equal(converse(&s, 2, &e), 0);
  failing_calls_set(CALL_WRITE, 2, EINTR); /* as in Maelstrom, three messages take three writes */
  assert_int_equal(converse(&s, 3, &e), 0);
  assert_int_equal(failing_calls_off(), 1);
  int64_t now_us = s.world->schedule.now_us; /* time passes without events, too */
  assert_int_equal(world_run(s.world, now_us + 20000, NULL, &e), 0);
  assert_true(s.world->schedule.now_us >= now_us + 20000);
  close_scene(&s);
}

TEST(a_second_message_waits_until_the_process_writes_or_a_second_has_passed)
{
  unit_need_wrapped_calls();
  struct scene s;
  struct error e = {""};
  /* The bench wakes for the diagnostics, and the reply arrives while it reads them. */
  const char *logs_first = "printf %60000s >&2; sleep 0.01; echo '" REPLY "'; sleep 60";
  assert_int_equal(open_scene(&s, logs_first, &e), 0);
  failing_calls_shorten(1);
  assert_int_equal(converse(&s, 1, &e), 0);
  (void)failing_calls_off();
  assert_false(world_find(s.world, SLICE("n1"))->endpoint->is_paused);
  close_scene(&s);
  /* The second begins when it has read the first message, however long its start takes. */
  assert_int_equal(open_scene(&s, "sleep 1.5; read -r line; sleep 60", &e), 0);
  const uint64_t *received = &s.world->network.clients.received;
  for (int i = 0; i < 2; i++)
    assert_int_equal(tell(&s, SLICE("{}")), 0);
  const int64_t start_us = s.world->schedule.now_us;
  for (int tenths = 1; tenths <= 600 && *received < 2; tenths++)
    assert_int_equal(world_run(s.world, start_us + tenths * SECOND / 10, NULL, &e), 0);
  assert_int_equal(*received, 2);
  assert_true(s.world->schedule.now_us - start_us >= 2 * SECOND);
  close_scene(&s);
}

TEST(a_process_that_ends_or_causes_a_storm_ends_the_run)
{
  static const struct {
    const char *script, *text;
  } cases[] = {
    {"exit 3", "n1 exited with status 3"},
    {"printf junk", "n1 exited with status 0"},
    {"exec >&-; sleep 60", "n1 closed its standard output"},
    {"yes '" TO_ITSELF "' | head -n 150000; sleep 60",
     "a message storm: a node has not caught up for 100,000 messages. One of them: " TO_ITSELF},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct scene s;
    struct error e = {""};
    assert_int_equal(open_scene(&s, cases[i].script, &e), 0);
    assert_int_equal(converse(&s, 1, &e), -1);
    assert_string_equal(e.text, cases[i].text);
    close_scene(&s);
  }
}

/* After a line that Maelstrom would refuse, the world ignores the process. */
TEST(a_fault_that_does_not_end_the_run_is_a_warning)
{
  enum { LENGTH = 1 << 20 };
  static char line[LENGTH];
  static const struct {
    const char *script, *warning;
    int is_heard;
  } cases[] = {
    {"echo junk; echo '" REPLY "'; sleep 60",
     "it wrote a line that is not a message (it is not JSON: ", 0},
    {"echo '{\"src\":\"n2\",\"dest\":\"c\"}'; echo '" REPLY "'; sleep 60",
     "it sent a message with the src n2, which does not exist, and was ignored", 0},
    {"echo '" REPLY "'; sleep 60", "it does not read its input: ", 1},
  };
  memset(line, 'x', sizeof line);
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct scene s;
    struct error e = {""};
    assert_int_equal(open_scene(&s, cases[i].script, &e), 0);
    assert_int_equal(tell(&s, (struct slice){line, LENGTH}), 0);
    const char *warning = world_find(s.world, SLICE("n1"))->warning.text;
    while (*warning == '\0') {
      int64_t now_us = s.world->schedule.now_us;
      if (world_run(s.world, now_us + SECOND / 10, NULL, &e) != 0)
        fail_msg("%s", e.text);
    }
    if (strncmp(warning, cases[i].warning, strlen(cases[i].warning)) != 0)
      fail_msg("expected \"%s\" in front of: %s", cases[i].warning, warning);
    assert_int_equal(s.replies, cases[i].is_heard);
    close_scene(&s);
  }
}

TEST(interrupted_calls_lose_nothing)
{
  unit_need_wrapped_calls();
  static const struct {
    enum failing_call call;
    int error;
  } cases[] = {{CALL_READ, EINTR},   {CALL_READ, EAGAIN}, {CALL_WRITE, EINTR},
               {CALL_WRITE, EAGAIN}, {CALL_POLL, EINTR},  {CALL_POLL, ENOMEM}};
  struct scene s;
  struct error e = {""};
  assert_int_equal(open_scene(&s, answers, &e), 0);
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    for (long n = 0; n < 10; n++) {
      failing_calls_shorten((size_t)(5 + n));
      failing_calls_set(cases[i].call, n, cases[i].error);
      int result = converse(&s, 3, &e);
      assert_true(failing_calls_off() > 0);
      if (result != 0)
        fail_msg("%s", e.text);
    }
  }
  close_scene(&s);
}

/* Returns 0 if there was enough memory. */
static int run_without_memory(long n)
{
  struct scene s;
  struct error e = {""};
  failing_alloc_after(n);
  int result = open_scene(&s, answers, &e);
  if (result == 0)
    result = converse(&s, 1, &e);
  failing_alloc_off();
  if (result != 0)
    assert_string_equal(e.text, "out of memory");
  if (s.world != NULL)
    close_scene(&s);
  return result;
}

TEST(out_of_memory_anywhere)
{
  unit_need_wrapped_calls();
  long n = 0;
  while (run_without_memory(n) != 0)
    n++;
  assert_true(n > 10);
}
