/* Runs out of memory at each point of a node's work: the system's memory, and the memory that its
 * script may use. The node must survive, leave no request or timer behind, and send only whole
 * messages. */
#include "unit.h"

#include "bind/bind.h"
#include "failing_alloc.h"
#include "node/node_data.h"
#include "node_fixture.h"
#include "wire/envelope.h"

#include <stdio.h>
#include <string.h>

/* Some failures have no effect, so a loop ends after several clean runs in a row. */
enum { CLEAN_RUNS = 12, LUA_STEP_BYTES = 80 };

enum way { WAY_SYSTEM, WAY_LIMIT, WAYS };

/* Memory runs out after n allocations, or n steps of Lua's memory. */
static void run_out(struct node_fixture *f, enum way way, long n)
{
  if (way == WAY_LIMIT)
    fixture_limit_memory(f, (size_t)n * LUA_STEP_BYTES);
  else
    failing_alloc_after(n);
}

static void recover(struct node_fixture *f)
{
  failing_alloc_off();
  fixture_limit_memory(f, SIZE_MAX);
}

static const char script[] =
  "local ticks = 0 "
  "node.on('echo', function(msg) return {type='echo_ok', echo=msg.body.echo} end) "
  "node.on('rpc', function(msg) local reply, err = node.rpc('n2', {type='q\\n'}, 1) "
  "local again = pcall(node.rpc, 'n2', {type='q'}, 1) "
  "return {type='rpc_ok', reply=reply, again=again} end) "
  "node.on('sleep', function() node.sleep(0.5) return {type='sleep_ok'} end) "
  "node.on('spawn', function() node.spawn(function(a) node.sleep(a) end, 0.1) "
  "node.after(0.2, function() node.log('after') end) return {type='spawn_ok'} end) "
  "node.on('raise', function() error(errors.new('abort', 'why')) end) "
  "node.on('crash', function(msg) error('why ' .. msg.src) end) "
  "node.on('start', function() node.every(1, function() local made = {} "
  "for i = 1, 3 do made[i] = {'tick ' .. ticks .. i} end ticks = ticks + 1 end) "
  "node.sleep(1000) end) " /* keeps the coroutine busy */
  "node.on('ticks', function() return {type='ticks_ok', ticks=ticks} end)";

struct scenario {
  const char *name;   /* for error messages */
  const char *before; /* body of a message that the node gets while there is memory */
  int64_t pass_us;    /* time since then */
  const char *line;   /* arrives while memory is out, or NULL */
  int closes;         /* the input ends instead */
};

#define FROM_C1(body) "{\"src\":\"c\\u0031\",\"dest\":\"n1\",\"body\":{\"msg_id\":2," body "}}"
#define FROM_N2(body) \
  "{\"src\":\"n2\",\"dest\":\"n1\",\"body\":{\"in_reply_to\":" FIRST_TEXT "," body "}}"

static const struct scenario scenarios[] = {
  {.name = "echo", .line = FROM_C1("\"type\":\"echo\",\"echo\":[\"\\u0041\",{\"b\":[1.5]}]")},
  {.name = "raise", .line = FROM_C1("\"type\":\"raise\"")},
  {.name = "crash", .line = FROM_C1("\"type\":\"crash\"")},
  {.name = "unknown", .line = FROM_C1("\"type\":\"unknown \\u0041\"")},
  {.name = "broken", .line = FROM_C1("\"type\":\"echo\",\"echo\":nul")},
  {.name = "rpc", .line = FROM_C1("\"type\":\"rpc\"")},
  {.name = "reply", .before = "\"type\":\"rpc\"", .line = FROM_N2("\"type\":\"q\",\"a\":[[1],{}]")},
  {.name = "time-out", .before = "\"type\":\"rpc\"", .pass_us = SECOND},
  {.name = "end of input", .before = "\"type\":\"rpc\"", .closes = 1},
  {.name = "sleep", .line = FROM_C1("\"type\":\"sleep\"")},
  {.name = "wake", .before = "\"type\":\"sleep\"", .pass_us = SECOND / 2},
  {.name = "spawn", .line = FROM_C1("\"type\":\"spawn\"")},
  {.name = "spawned", .before = "\"type\":\"spawn\"", .pass_us = SECOND / 10},
  {.name = "after", .before = "\"type\":\"spawn\"", .pass_us = SECOND / 5},
};

/* Checks that each line is a message to its "dest". Returns how many are replies to message 2. */
static int check_sent(struct node_fixture *f)
{
  struct envelope m = {0};
  struct error e;
  int replies = 0;
  const char *line = f->world.sent.data, *dest = f->world.dests.data;
  for (size_t i = 0; i < f->world.sent_count; i++) {
    const char *newline = strchr(line, '\n');
    assert_int_equal(envelope_read(&m, (struct slice){line, (size_t)(newline - line)}, &e), 0);
    int is_reply = slice_contains(m.body, "\"in_reply_to\":2");
    assert_true(slice_equal(m.src, SLICE("n1")));
    assert_true(slice_equal(m.dest, slice_of(dest)));
    assert_string_equal(dest, is_reply ? "c1" : "n2");
    replies += is_reply;
    line = newline + 1;
    dest += strlen(dest) + 1;
  }
  envelope_free(&m);
  return replies;
}

/* Returns 1 if the lack of memory had no effect. */
static int play(const struct scenario *s, enum way way, long n)
{
  struct node_fixture f;
  fixture_start(&f, script);
  fake_platform_close(&f.world); /* sending allocates again, logging does not */
  assert_int_equal(bytes_reserve(&f.world.log, 65536), 0);
  f.world.sent_count = 0;
  if (s->before != NULL)
    fixture_ask(&f, 2, s->before);
  f.world.now_us += s->pass_us;
  run_out(&f, way, n);
  if (s->closes)
    node_close_input(f.node);
  else if (s->line != NULL)
    node_receive(f.node, slice_of(s->line));
  node_advance(f.node);
  recover(&f);
  fixture_pass(&f, 10 * SECOND);
  int replies = check_sent(&f);
  int is_clean = replies == 1 && !slice_contains(bytes_slice(&f.world.sent), "memory") &&
                 !slice_contains(bytes_slice(&f.world.log), "memory");
  if (replies > 1 || f.node->unfinished != 0 || f.node->rpcs.count != 0 ||
      f.node->busy_count != 0 || node_next_deadline_us(f.node) != NODE_NEVER)
    fail_msg("%s, way %d, %ld: %d replies, or something still waits", s->name, way, n, replies);
  fake_platform_forget(&f.world);
  fixture_ask(&f, 3, "\"type\":\"echo\",\"echo\":[{}]");
  assert_reply(&f, "\"type\":\"echo_ok\",\"in_reply_to\":3,\"echo\":[{}]");
  fixture_stop(&f);
  return is_clean;
}

TEST(out_of_memory_while_a_node_works)
{
  for (size_t i = 0; i < WAYS * COUNT_OF(scenarios); i++) {
    const struct scenario *s = &scenarios[i / WAYS];
    int clean = 0, failures = 0;
    for (long n = 0; clean < CLEAN_RUNS; n += 1 + n / 32) {
      int is_clean = play(s, i % WAYS, n);
      clean = is_clean ? clean + 1 : 0;
      failures += !is_clean;
    }
    if (failures == 0 && s->line != NULL)
      fail_msg("%s, way %d: it takes no memory", s->name, (int)(i % WAYS));
  }
}

TEST(a_timer_that_could_not_run_runs_the_next_time)
{
  for (enum way way = 0; way < WAYS; way++) {
    int clean = 0, failures = 0;
    for (long n = 0; clean < CLEAN_RUNS; n += 1 + n / 32) {
      struct node_fixture f;
      fixture_start(&f, script);
      fixture_ask(&f, 2, "\"type\":\"start\"");
      f.world.now_us += SECOND;
      run_out(&f, way, n);
      node_advance(f.node);
      recover(&f);
      fixture_pass(&f, 3 * SECOND);
      fixture_ask(&f, 3, "\"type\":\"ticks\"");
      int is_clean = slice_contains(bytes_slice(&f.world.sent), "\"ticks\":4");
      assert_true(is_clean || slice_contains(bytes_slice(&f.world.sent), "\"ticks\":3"));
      clean = is_clean ? clean + 1 : 0;
      failures += !is_clean;
      fixture_drop(&f);
    }
    assert_true(failures > 3 || way == WAY_SYSTEM);
  }
}

/* A client can repeat an init that failed. */
TEST(out_of_memory_in_init)
{
  for (enum way way = 0; way < WAYS; way++) {
    int clean = 0, failures = 0;
    for (long n = 0; clean < CLEAN_RUNS; n += 1 + n / 32) {
      struct node_fixture f;
      fixture_load(&f, "node.on_init(function() node.log('init of ' .. #node.peers) end) "
                       "node.on('who', function() return {type='who_ok', id=node.id} end)");
      run_out(&f, way, n);
      fixture_init(&f);
      recover(&f);
      int is_clean = slice_contains(bytes_slice(&f.world.sent), "init_ok");
      clean = is_clean ? clean + 1 : 0;
      failures += !is_clean;
      fake_platform_forget(&f.world);
      if (f.node->id.length == 0) {
        fixture_init(&f);
        assert_reply(&f, "\"type\":\"init_ok\",\"in_reply_to\":1");
        assert_log(&f, "init of 2");
      }
      assert_int_equal(f.node->count, 3);
      fixture_ask(&f, 2, "\"type\":\"who\"");
      if (!is_clean && slice_contains(bytes_slice(&f.world.sent), "node.spawn: out of memory")) {
        assert_logged(&f, "the start failed"); /* it had no coroutine */
        assert_true(slice_contains(bytes_slice(&f.world.sent), "\"code\":11"));
        fake_platform_forget(&f.world);
      } else if (!is_clean && slice_contains(bytes_slice(&f.world.sent), "the start failed")) {
        assert_logged(&f, "the start failed");
        assert_reply(&f, "\"type\":\"error\",\"in_reply_to\":2,\"code\":11,\"text\":"
                         "\"the start failed: not enough memory\"");
      } else {
        assert_reply(&f, "\"type\":\"who_ok\",\"in_reply_to\":2,\"id\":\"n1\"");
      }
      fixture_stop(&f);
    }
    assert_true(failures > 3);
  }
}

TEST(out_of_memory_while_a_script_loads)
{
  struct limits limits = limits_default;
  struct state_options options = {.open_modules = bind_modules, .root = ".", .limits = &limits};
  int failures[WAYS] = {0};
  for (enum way way = 0; way < WAYS; way++) {
    for (int is_done = 0; !is_done; failures[way] += !is_done) {
      struct fake_platform world;
      struct platform platform = fake_platform(&world);
      struct error e = {""};
      fake_platform_open(&world);
      if (way == WAY_LIMIT)
        limits.memory_bytes = 1000 + 5000 * (uint64_t)failures[way];
      else
        failing_alloc_after(failures[way]);
      struct node *node = node_new(&platform, &options, 0, &e);
      is_done = node != NULL && node_load(node, "challenges/echo_1.lua", 0, NULL, &e) == 0;
      failing_alloc_off();
      assert_true(is_done || strstr(e.text, "memory") != NULL);
      node_free(node);
      fake_platform_close(&world);
    }
    assert_true(failures[way] > 1);
  }
}

/* A script can catch the error with pcall. */
TEST(a_script_can_catch_out_of_memory)
{
  static const char *const loops[] = {
    "node.spawn(print)",
    "node.spawn(print, table.unpack(list, 1, 100000))",
    "node.after(1, print)",
    "list[#list + 1] = {}",
  };
  struct limits limits = limits_default;
  limits.memory_bytes = 8 << 20;
  for (size_t i = 0; i < COUNT_OF(loops); i++) {
    struct node_fixture f;
    char text[512];
    (void)snprintf(text, sizeof text,
                   "node.on('x', function() local reserve, list = ('x'):rep(1000000), {} "
                   "local ok, why = pcall(function() while true do %s end end) "
                   "reserve, list = nil, nil collectgarbage() "
                   "return {type='x_ok', ok=ok, why=tostring(why)} end)",
                   loops[i]);
    fixture_start_limited(&f, &limits, text);
    fixture_ask(&f, 2, "\"type\":\"x\"");
    struct slice sent = bytes_slice(&f.world.sent);
    if (!slice_contains(sent, "\"ok\":false") || !slice_contains(sent, "memory"))
      fail_msg("%s: %.*s", loops[i], (int)sent.length, sent.data);
    fixture_pass(&f, SECOND);
    assert_int_equal(f.node->busy_count, 0);
    fixture_drop(&f);
  }
}
