/* Clusters in virtual time. */
#include "unit.h"

#include "failing_alloc.h"
#include "node/node_data.h"
#include "node_fixture.h"
#include "sim/bind/modules.h"
#include "sim/member.h"
#include "sim/world.h"
#include "temp_file.h"

#include <pthread.h>
#include <string.h>

#define SECOND ((int64_t)1000000)

/* The first line of scripts. */
#define NODE "local node = require 'hearsay' "

struct world_fixture {
  struct world *world;
  struct endpoint *client; /* its name is c */
  struct temp_file script; /* of all nodes */
  struct bytes got;        /* lines that the client has received */
};

static void keep(void *ctx, struct slice line)
{
  struct world_fixture *b = ctx;
  assert_int_equal(bytes_append_slice(&b->got, line), 0);
  assert_int_equal(bytes_append_byte(&b->got, '\n'), 0);
}

static void world_fixture_open(struct world_fixture *b, uint64_t seed, const char *script)
{
  struct error e;
  struct world_options options = {
    .network = {.latency = {LATENCY_EXPONENTIAL, 10000}, .head_of_line = 1, .seed = seed},
    .limits = limits_default,
    .root = ".",
    .kind = {.vtable = &member_of_node},
    .open_modules = bind_all_modules};
  *b = (struct world_fixture){.world = world_new(&options, &e)};
  assert_non_null(b->world);
  b->client = network_add(&b->world->network, ENDPOINT_CLIENT, SLICE("c"), keep, b);
  assert_non_null(b->client);
  temp_file_script(&b->script, script);
}

static void world_fixture_close(struct world_fixture *b)
{
  world_free(b->world);
  temp_file_remove(&b->script);
  bytes_free(&b->got);
}

/* Starts a node. */
static struct member *world_fixture_add(struct world_fixture *b, const char *id)
{
  struct error e;
  char *words[] = {b->script.path};
  if (world_add_node(b->world, slice_of(id), b->world->options.kind, 1, words, &e) != 0)
    fail_msg("%s", e.text);
  return world_find(b->world, slice_of(id));
}

/* The client sends a message with msg_id 1; `fields` is the rest of its body. */
static void world_fixture_tell(struct world_fixture *b, const char *id, const char *fields)
{
  char line[256];
  (void)snprintf(line, sizeof line, "{\"src\":\"c\",\"dest\":\"%s\",\"body\":{\"msg_id\":1,%s}}",
                 id, fields);
  struct endpoint *to = network_find(&b->world->network, slice_of(id));
  assert_non_null(to);
  assert_int_equal(network_send(&b->world->network, b->client, to, slice_of(line)), 0);
}

static void world_fixture_init(struct world_fixture *b, const char *id)
{
  char fields[128];
  (void)snprintf(fields, sizeof fields,
                 "\"type\":\"init\",\"node_id\":\"%s\",\"node_ids\":[\"n1\",\"n2\",\"n3\"]", id);
  world_fixture_tell(b, id, fields);
}

static void world_fixture_pass(struct world_fixture *b, int64_t duration_us)
{
  struct error e;
  if (world_run(b->world, b->world->schedule.now_us + duration_us, NULL, &e) != 0)
    fail_msg("%s", e.text);
}

/* The client has received this text since the last check; NULL: nothing. */
static void assert_got(struct world_fixture *b, const char *text)
{
  assert_int_equal(bytes_append_byte(&b->got, '\0'), 0);
  if (text == NULL)
    assert_string_equal(b->got.data, "");
  else if (strstr(b->got.data, text) == NULL)
    fail_msg("expected \"%s\" in: %s", text, b->got.data);
  b->got.length = 0;
}

/* The run fails each time it is tried. */
static void assert_run_fails(struct world_fixture *b, const char *text)
{
  for (int i = 0; i < 2; i++) {
    struct error e;
    assert_int_equal(world_run(b->world, b->world->schedule.now_us + 10 * SECOND, NULL, &e), -1);
    if (strstr(e.text, text) == NULL)
      fail_msg("expected \"%s\" in: %s", text, e.text);
    assert_null(strchr(e.text, '\n'));
  }
  assert_int_equal(world_run(b->world, b->world->schedule.now_us, NULL, NULL), -1);
}

TEST(each_node_has_its_own_clock)
{
  enum { COUNT = 10 };
  struct world_fixture b;
  int64_t monotonic_us[COUNT], wall_us = 0;
  world_fixture_open(&b, 1, NODE);
  for (int i = 0; i < COUNT; i++) {
    char id[] = {'n', (char)('0' + i), '\0'};
    const struct platform *p = &member_node(world_fixture_add(&b, id))->platform;
    monotonic_us[i] = p->vtable->monotonic_us(p->ctx);
    for (int k = 0; k < i; k++)
      assert_true(monotonic_us[k] - monotonic_us[i] > 1000 ||
                  monotonic_us[i] - monotonic_us[k] > 1000);
    if (i > 0) /* all show the same time of day */
      assert_true(p->vtable->wall_us(p->ctx) == wall_us);
    wall_us = p->vtable->wall_us(p->ctx);
  }
  assert_true(wall_us / SECOND == 1767225601); /* 2026 begins, and one second */
  world_fixture_pass(&b, 5 * SECOND);
  struct member *n0 = world_find(b.world, SLICE("n0"));
  const struct platform *p = &member_node(n0)->platform;
  assert_true(p->vtable->monotonic_us(p->ctx) == monotonic_us[0] + 5 * SECOND);
  assert_true(p->vtable->wall_us(p->ctx) == wall_us + 5 * SECOND);
  n0->clock.skew_us = -3 * SECOND;
  assert_true(p->vtable->wall_us(p->ctx) == wall_us + 2 * SECOND);
  assert_true(p->vtable->monotonic_us(p->ctx) == monotonic_us[0] + 5 * SECOND);
  assert_null(world_find(b.world, SLICE("nobody")));
  assert_null(world_find(b.world, SLICE("c"))); /* the client */
  world_fixture_close(&b);
}

TEST(diagnostics_have_a_limit_and_keep_their_end)
{
  struct world_fixture b;
  world_fixture_open(&b, 1,
                     "local text = ('x'):rep(1 << 16) print('first words') "
                     "for i = 1, 640 do print(text) end print('last words')");
  const struct slice log = bytes_slice(&world_fixture_add(&b, "n1")->log);
  assert_in_range(log.length, 33 << 20, 35 << 20);
  assert_true(slice_contains((struct slice){log.data, 100}, "first words\n"));
  assert_true(slice_contains((struct slice){log.data + (32 << 20), 1 << 17},
                             "x\nover 32 MiB of diagnostics: some lines are left out here\n "));
  assert_true(slice_contains((struct slice){log.data + log.length - 20, 20}, "last words\n"));
  world_fixture_close(&b);
}

/* Uses randomness, time and the order of pairs(). */
static const char chance[] =
  NODE "local function say() local t, order = {}, {} for i = 1, 20 do t['k' .. i] = i end "
       "for k in pairs(t) do order[#order + 1] = k end "
       "node.log('%s %.6f %s', math.random(0), node.now(), table.concat(order)) end "
       "node.every(0.1, function() say() for _, p in ipairs(node.peers) do "
       "node.send(p, {type='x', n=node.random(1000000)}) end end, 0.5) "
       "node.on('x', say)";

struct run {
  uint64_t seed;
  uint64_t fingerprint;
  struct bytes log;
};

static void *run_chance(void *run)
{
  static const char *const ids[] = {"n1", "n2", "n3"};
  struct run *r = run;
  struct world_fixture b;
  world_fixture_open(&b, r->seed, chance);
  for (int i = 0; i < 3; i++) {
    (void)world_fixture_add(&b, ids[i]);
    world_fixture_init(&b, ids[i]);
  }
  world_fixture_pass(&b, 2 * SECOND);
  for (int i = 0; i < 3; i++)
    assert_int_equal(
      bytes_append_slice(&r->log, bytes_slice(&world_find(b.world, slice_of(ids[i]))->log)), 0);
  r->fingerprint = b.world->network.fingerprint;
  world_fixture_close(&b);
  return NULL;
}

TEST(a_seed_is_a_run_and_worlds_in_threads_share_nothing)
{
  enum { COUNT = 5 };
  pthread_t threads[COUNT];
  struct run runs[COUNT] = {{0}};
  for (size_t i = 0; i < COUNT; i++) {
    runs[i].seed = i == 0 ? 8 : 7;
    assert_int_equal(pthread_create(&threads[i], NULL, run_chance, &runs[i]), 0);
  }
  for (size_t i = 0; i < COUNT; i++)
    assert_int_equal(pthread_join(threads[i], NULL), 0);
  assert_true(runs[1].log.length > 1000);
  for (size_t i = 0; i < COUNT; i++) {
    assert_int_equal(runs[i].fingerprint == runs[1].fingerprint, i > 0);
    assert_int_equal(slice_equal(bytes_slice(&runs[i].log), bytes_slice(&runs[1].log)), i > 0);
  }
  for (size_t i = 0; i < COUNT; i++)
    bytes_free(&runs[i].log);
}

TEST(time_that_stands_still_ends_the_run)
{
  struct world_fixture b;
  world_fixture_open(&b, 1, NODE "local function again() node.after(0, again) end again()");
  (void)world_fixture_add(&b, "n1");
  world_fixture_init(&b, "n1");
  assert_run_fails(&b, "time stands still: a million events at one instant. ");
  world_fixture_close(&b);
}

TEST(a_run_can_be_stopped)
{
  struct world_fixture b;
  struct error e;
  int stop = 0;
  world_fixture_open(&b, 1, NODE "node.on('x', function() return {type='x_ok'} end)");
  (void)world_fixture_add(&b, "n1");
  world_fixture_init(&b, "n1");
  stop = 1;
  assert_int_equal(world_run(b.world, 100 * SECOND, &stop, &e), 0);
  assert_got(&b, NULL);
  assert_int_equal(b.world->schedule.now_us, SECOND);
  stop = 0;
  assert_int_equal(world_run(b.world, 100 * SECOND, &stop, &e), 0);
  assert_got(&b, "init_ok");
  assert_int_equal(b.world->schedule.now_us, 100 * SECOND);
  world_fixture_close(&b);
}

#define COUNTER \
  NODE "local count = 0 node.on('add', function() count = count + 1 return {type='add_ok', " \
       "count=count} end) " \
       "node.on('late', function() node.sleep(1) return {type='late_ok'} end) " \
       "node.every(1, function() node.log('tick') end)"

TEST(a_killed_node_forgets_everything)
{
  struct world_fixture b;
  struct error e;
  world_fixture_open(&b, 1, COUNTER);
  struct member *n1 = world_fixture_add(&b, "n1");
  world_fixture_init(&b, "n1");
  world_fixture_tell(&b, "n1", "\"type\":\"add\"");
  world_fixture_tell(&b, "n1", "\"type\":\"late\"");
  world_fixture_pass(&b, SECOND / 2);
  assert_got(&b, "\"count\":1");
  assert_int_equal(world_start(n1, &e), -1);
  assert_string_equal(e.text, "n1 runs already");
  assert_int_equal(world_add_node(b.world, SLICE("n1"), b.world->options.kind, 0, NULL, &e), -1);
  assert_string_equal(e.text, "there is a \"n1\" already");
  assert_int_equal(world_kill(n1), 0);
  assert_int_equal(world_kill(n1), -1);
  assert_int_equal(world_pause(n1, 1), -1);
  assert_false(n1->is_running);
  assert_null(member_node(n1));
  world_fixture_tell(&b, "n1", "\"type\":\"add\"");
  world_fixture_pass(&b, 3 * SECOND);
  assert_got(&b, NULL);
  assert_int_equal(n1->log.length, 0); /* its timer is gone */
  assert_int_equal(world_start(n1, &e), 0);
  world_fixture_pass(&b, 0);
  world_fixture_tell(&b, "n1", "\"type\":\"add\"");
  world_fixture_pass(&b, 0);
  assert_got(&b, "\"code\":11"); /* it has no id yet */
  world_fixture_init(&b, "n1");
  world_fixture_tell(&b, "n1", "\"type\":\"add\"");
  world_fixture_pass(&b, 0);
  assert_got(&b, "\"count\":1");
  world_fixture_close(&b);
}

TEST(a_paused_node_waits)
{
  struct world_fixture b;
  world_fixture_open(&b, 1, COUNTER);
  struct member *n1 = world_fixture_add(&b, "n1");
  world_fixture_init(&b, "n1");
  world_fixture_tell(&b, "n1", "\"type\":\"late\"");
  world_fixture_pass(&b, SECOND / 2);
  assert_got(&b, "init_ok");
  assert_int_equal(world_pause(n1, 1), 0);
  world_fixture_tell(&b, "n1", "\"type\":\"add\"");
  world_fixture_pass(&b, 5 * SECOND);
  assert_got(&b, NULL);
  assert_int_equal(n1->log.length, 0);
  assert_true(n1->is_running);
  assert_int_equal(world_pause(n1, 0), 0);
  world_fixture_pass(&b, 0); /* delayed work happens at once */
  assert_int_equal(bytes_append_byte(&b.got, '\0'), 0);
  assert_non_null(strstr(b.got.data, "late_ok"));
  assert_non_null(strstr(b.got.data, "add_ok"));
  assert_slice(bytes_slice(&n1->log), "    5.500 n1 tick\n");
  world_fixture_close(&b);
}

/* Returns 1 if there was enough memory. */
static int run_without_memory(const struct temp_file *script, long n)
{
  struct error e = {""};
  char *words[] = {(char *)(uintptr_t)script->path};
  struct world_options options = {.network = {.head_of_line = 1},
                                  .limits = limits_default,
                                  .root = ".",
                                  .kind = {.vtable = &member_of_node},
                                  .open_modules = bind_all_modules};
  failing_alloc_after(n);
  struct world *w = world_new(&options, &e);
  int result = w == NULL ? -1 : world_add_node(w, SLICE("n1"), w->options.kind, 1, words, &e);
  if (result == 0)
    result = world_kill(world_find(w, SLICE("n1")));
  if (result == 0)
    result = world_start(world_find(w, SLICE("n1")), &e);
  failing_alloc_off();
  assert_true(result == 0 || strlen(e.text) > 0);
  if (w != NULL) {
    assert_int_equal(world_run(w, 100 * SECOND, NULL, &e), 0);
    const struct member *n1 = world_find(w, SLICE("n1"));
    assert_int_equal(n1 != NULL && n1->is_running, result == 0);
  }
  world_free(w);
  return result == 0;
}

TEST(out_of_memory_anywhere)
{
  struct temp_file script;
  long n = 0;
  temp_file_script(&script, "");
  while (!run_without_memory(&script, n))
    n++;
  assert_true(n > 12);
  temp_file_remove(&script);
}

TEST(a_muted_node_is_heard_after_a_restart)
{
  struct world_fixture b;
  struct error e;
  world_fixture_open(&b, 1, NODE "node.on('x', function() node.send('nobody', {type='y'}) end)");
  struct member *n1 = world_fixture_add(&b, "n1");
  for (int i = 0; i < 2; i++) {
    world_fixture_init(&b, "n1");
    world_fixture_tell(&b, "n1", "\"type\":\"x\"");
    world_fixture_pass(&b, SECOND);
    assert_got(&b, "init_ok");
    assert_int_equal(world_kill(n1), 0);
    assert_int_equal(world_start(n1, &e), 0);
  }
  world_fixture_close(&b);
}

TEST(observers_hear_of_late_replies_and_of_empty_returns)
{
  struct world_fixture b;
  world_fixture_open(&b, 1,
                     NODE "node.on('ping', function() node.sleep(2) return {type = 'pong'} end)\n"
                          "node.on('go', function() node.rpc('n2', {type = 'ping'}, 1) end)");
  (void)world_fixture_add(&b, "n1");
  (void)world_fixture_add(&b, "n2");
  world_fixture_init(&b, "n1");
  world_fixture_init(&b, "n2");
  world_fixture_pass(&b, SECOND);
  world_fixture_tell(&b, "n1", "\"type\":\"go\"");
  world_fixture_pass(&b, 5 * SECOND);
  const struct late_line *line = &b.world->late_replies.lines[0];
  assert_int_equal(line->count, 1);
  assert_int_equal(line->max_timeout_us, SECOND);
  assert_in_range(line->max_reply_us, 2 * SECOND, 3 * SECOND);
  assert_int_equal(line->line, 2);
  const struct request_type *go = unanswered_find(&b.world->unanswered, SLICE("go"));
  assert_int_equal(unanswered_empty_returns(go, SLICE("n1")), 1);
  assert_int_equal(unanswered_empty_returns(go, SLICE("n2")), 0);
  world_fixture_close(&b);
}
