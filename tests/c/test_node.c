/* Lines that a node refuses, and its init. Specs in Lua test the rest. */
#include "unit.h"

#include "node/node_data.h"
#include "node_fixture.h"

#include <stdio.h>
#include <string.h>

TEST(a_message_that_is_refused)
{
  static const struct {
    const char *body; /* without its msg_id */
    int code;
    const char *text;
  } cases[] = {
    {"\"type\":\"y\"", 10, "no handler for message type \\\"y\\\"; this script handles: a, x"},
    {"\"type\":\"x\",\"a\":{\"b\":1,\"b\":2}", 12, "the same key twice"},
    {"\"type\":\"x\",\"type\":\"x\"", 12, "twice"},
    {"\"type\":\"x\",\"a\":nul", 12, "expected a value"},
    {"\"type\":\"x\",\"a\":\"\xff\"", 12, "UTF-8"},
    {"\"type\":\"x\",\"in_reply_to\":1.5", 12, "to be an integer"},
    {"\"a\":1", 12, "expected a string \\\"type\\\" in the body"},
  };
  struct node_fixture f;
  fixture_start(&f, "node.on('x', error) node.on('a', error)");
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    char start[32];
    fixture_ask(&f, 5, cases[i].body);
    assert_error_reply(&f, 5, cases[i].code, cases[i].text);
    (void)snprintf(start, sizeof start, "line %zu, from c1: ", i + 2);
    assert_logged(&f, start);
    assert_int_equal(f.node->unfinished, 0);
  }
  fixture_stop(&f);
}

TEST(an_embedder_that_leaves_something_out_gets_an_error)
{
  struct node_fixture f;
  struct error e;
  fixture_start(&f, "node.on('x', function() assert(require('hearsay.log').open('a')) end)");
  struct platform_vtable vtable = *f.platform.vtable;
  const struct platform platform = {&vtable, f.platform.ctx};
  assert_null(node_new(&platform, &(struct state_options){.root = NULL}, 0, &e));
  assert_non_null(strstr(e.text, "no root"));
  vtable.open = NULL;
  f.node->platform = platform;
  fixture_ask(&f, 2, "\"type\":\"x\"");
  assert_error_reply(&f, 2, 13, "the platform has no disk");
  vtable.send = NULL;
  assert_null(node_new(&platform, &(struct state_options){.root = "."}, 0, &e));
  assert_non_null(strstr(e.text, "the platform needs"));
  fixture_drop(&f);
}

TEST(a_line_that_is_no_message)
{
  static const char *const lines[] = {
    " text",
    "{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"type\":\"x\",\"msg_id\":\"1\"}}",
    "{\"src\":\"c1\",\"dest\":\"n1\",\"dest\":\"n1\",\"body\":{\"type\":\"x\"}}",
  };
  struct node_fixture f;
  fixture_start(&f, "node.on('x', function() return {type='x_ok'} end)");
  for (size_t i = 0; i < COUNT_OF(lines); i++) {
    fixture_receive(&f, lines[i]);
    assert_logged(&f, "line ");
  }
  fixture_stop(&f);
}

TEST(a_line_that_is_too_long)
{
  struct limits limits = limits_default;
  struct node_fixture f;
  limits.line_bytes = 1000;
  fixture_start_limited(&f, &limits, "node.on('x', function() return {type='x_ok'} end)");
  node_refuse_long_line(f.node, SLICE("{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"type\":\"x\","
                                      "\"msg_id\":2,\"a\":\"aaaa"));
  assert_error_reply(&f, 2, 12, "longer than 1000 bytes; the limit is set by --max-line");
  assert_log(&f, "line 2, from c1: longer than 1000 bytes; the limit is set by --max-line");
  node_refuse_long_line(f.node, SLICE("xxxxxxx"));
  assert_log(&f, "line 3: longer than 1000 bytes; the limit is set by --max-line");
  /* The start of a line may by chance be a whole message. */
  node_refuse_long_line(f.node, SLICE("{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"type\":\"x\","
                                      "\"msg_id\":3}}"));
  assert_error_reply(&f, 3, 12, "longer than 1000 bytes");
  assert_logged(&f, "line 4");
  fixture_stop(&f);
}

static void assert_place(const struct node_fixture *f, const char *id, size_t index, size_t count)
{
  assert_true(slice_equal(bytes_slice(&f->node->id), slice_of(id)));
  assert_int_equal(f->node->index, index);
  assert_int_equal(f->node->count, count);
}

TEST(an_init_says_who_is_there)
{
  static const char *const malformed[] = {
    "\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":{\"n1\":1}",
    "\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":[\"n2\",\"n3\"]",
    "\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":[\"n1\",null]",
  };
  struct node_fixture f;
  fixture_load(&f, "");
  fixture_ask(&f, 1, "\"type\":\"who\"");
  assert_error_reply(&f, 1, 11, "a message before init: the node has no id yet");
  assert_logged(&f, "before init");
  for (size_t i = 0; i < COUNT_OF(malformed); i++) {
    fixture_ask(&f, 1, malformed[i]);
    assert_error_reply(&f, 1, 12, "init: expected");
    assert_logged(&f, "init: expected");
    assert_place(&f, "", 0, 0);
  }
  fixture_receive(&f, "{\"src\":\"c1\",\"dest\":\"b\",\"body\":{\"type\":\"init\",\"msg_id\":5,"
                      "\"node_id\":\"b\",\"node_ids\":[\"a\",\"b\",\"c\"]}}");
  assert_sent(&f, "{\"src\":\"b\",\"dest\":\"c1\",\"body\":{\"type\":\"init_ok\","
                  "\"in_reply_to\":5}}");
  assert_place(&f, "b", 1, 3);
  fixture_init(&f); /* a second one */
  assert_logged(&f, "a second init: this node is b already");
  assert_place(&f, "b", 1, 3);
  fixture_drop(&f);
}

static void collect(void *ctx, struct slice type)
{
  assert_int_equal(bytes_append_slice(ctx, type), 0);
  assert_int_equal(bytes_append_byte(ctx, ' '), 0);
}

TEST(types_come_in_byte_order)
{
  struct node_fixture f;
  struct bytes types = {0};
  fixture_load(&f, "for _, t in ipairs{'read', 'add', 'Z', 'addd'} do node.on(t, print) end");
  node_each_type(f.node, collect, &types);
  assert_true(slice_equal(bytes_slice(&types), SLICE("Z add addd read ")));
  bytes_free(&types);
  fixture_stop(&f);
}

TEST(unread_output_has_a_limit)
{
  struct node_fixture f;
  fixture_start(&f, "node.on('x', function() node.send('n2', {type='y', s=('y'):rep(99999)}) end)");
  f.world.pending_bytes = (size_t)1 << 30;
  fixture_ask(&f, 2, "\"type\":\"x\"");
  assert_error_reply(&f, 2, 13, "bytes of messages wait to be taken");
  assert_logged(&f, "--max-memory");
  fixture_stop(&f);
}
