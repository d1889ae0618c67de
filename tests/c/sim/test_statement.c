#include "unit.h"

#include "node/statement.h"
#include "sim/network/shape.h"
#include "sim/observers/facts.h"

static struct statement read_line(const char *line)
{
  struct statement s;
  assert_int_equal(statement_read(&s, slice_of(line)), 1);
  return s;
}

static int take(struct facts *f, const char *line)
{
  const struct statement s = read_line(line);
  return facts_take(f, &s, "n0", 7);
}

TEST(a_line_has_a_subject_a_value_and_perhaps_a_place)
{
  struct statement s = read_line("2026/01/01 12:30:59 main.go:42: hearsay: claim term 3 = a = b\r");
  assert_int_equal(s.kind, STATEMENT_CLAIM);
  assert_slice(s.subject, "term 3");
  assert_slice(s.value, "a = b");
  assert_slice(s.file, "main.go");
  assert_int_equal(s.line, 42);
  s = read_line("2026/01/01 12:30:59 hearsay: always sorted = False");
  assert_int_equal(s.file.length, 0);
  assert_false(statement_holds(&s));
}

TEST(a_whole_number_is_claimed_without_its_fraction)
{
  assert_slice(read_line("hearsay: claim quorum = -2.0").value, "-2");
  assert_slice(read_line("hearsay: claim quorum = 2.05").value, "2.05");
  assert_slice(read_line("hearsay: claim version = v2.0").value, "v2.0");
}

TEST(other_lines_are_no_statements)
{
  static const char *const lines[] = {
    "", "claim a = b", "hearsay: ", "hearsay: claim", "hearsay: claim a", "hearsay: claims a = b"};
  struct statement s;
  for (size_t i = 0; i < COUNT_OF(lines); i++)
    assert_int_equal(statement_read(&s, slice_of(lines[i])), 0);
}

TEST(a_written_statement_is_one_line_with_the_same_value)
{
  const struct statement s = {STATEMENT_CLAIM, SLICE("a = b"), SLICE("1\n2"), SLICE("x.lua"), 5};
  struct bytes line = {0};
  assert_int_equal(statement_write(&s, &line), 0);
  const struct diagnostic again = statement_receive(bytes_slice(&line));
  assert_true(again.has_statement && !again.has_text);
  assert_slice(again.statement.subject, "a = b");
  assert_slice(again.statement.value, "1 2");
  assert_slice(again.statement.file, "x.lua");
  bytes_free(&line);
}

TEST(text_of_a_log_is_never_a_statement_and_arrives_unchanged)
{
  static const char *const texts[] = {"",
                                      "plain",
                                      "hearsay: claim a = 1",
                                      "hearsay: hearsay: has a = 1",
                                      "x \036hearsay: claim a\037 = 1",
                                      "\037hearsay: claim a = 1"};
  for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
    struct bytes sent = {0}, got = {0};
    assert_int_equal(statement_write_text(slice_of(texts[i]), &sent), 0);
    const struct diagnostic d = statement_receive(bytes_slice(&sent));
    assert_true(d.has_text && !d.has_statement);
    assert_int_equal(bytes_append_slice(&got, d.text[0]) | bytes_append_slice(&got, d.text[1]), 0);
    assert_slice(bytes_slice(&got), texts[i]);
    bytes_free(&sent);
    bytes_free(&got);
  }
}

TEST(only_a_record_says_that_a_node_does_not_serve)
{
  assert_false(statement_receive(SLICE("hearsay: state a = false")).has_statement);
  assert_true(statement_receive(SLICE("\036hearsay: state a\037 = false")).has_statement);
}

TEST(facts_keep_the_first_contradiction)
{
  struct facts f = {0};
  assert_int_equal(take(&f, "hearsay: claim a = 1"), 0);
  assert_int_equal(take(&f, "hearsay: claim a = 1"), 0);
  assert_int_equal(take(&f, "hearsay: claim b = 2"), 0);
  assert_int_equal(take(&f, "hearsay: always a = true"), 0);
  assert_int_equal(take(&f, "hearsay: sometimes a = false"), 0);
  assert_int_equal(take(&f, "hearsay: sometimes a = true"), 0);
  assert_true(f.oldest[STATEMENT_SOMETIMES]->has_held);
  assert_int_equal(take(&f, "hearsay: claim a = 3"), 1);
  assert_int_equal(take(&f, "hearsay: always c = 0"), 1);
  assert_int_equal(f.broken_count, 2);
  assert_slice(f.broken->statement.value, "3");
  assert_slice(f.contradicted->statement.value, "1");
  facts_free(&f);
}

TEST(facts_keep_the_latest_state_of_each_node)
{
  static const char n1[] = "n1", n2[] = "n2";
  struct statement s = {STATEMENT_STATE, SLICE("disk"), SLICE("true"), SLICE("a.lua"), 1};
  struct facts f = {0};
  assert_int_equal(facts_take(&f, &s, n1, 1) | facts_take(&f, &s, n2, 1), 0);
  s.value = SLICE("false the disk is full");
  assert_int_equal(facts_take(&f, &s, n1, 2), 0);
  const struct fact *first = f.oldest[STATEMENT_STATE];
  assert_slice(first->statement.value, "false the disk is full");
  assert_slice(first->statement.file, "a.lua");
  facts_forget_states(&f, n1);
  assert_slice(first->statement.value, "");
  assert_slice(first->next->statement.value, "true");
  assert_null(first->next->next);
  facts_free(&f);
}

TEST(long_values_are_compared_whole)
{
  char line[1000] = "hearsay: claim a = ";
  struct facts f = {0};
  memset(line + strlen(line), 'x', 900);
  assert_int_equal(take(&f, line), 0);
  line[900] = 'y';
  assert_int_equal(take(&f, line), 1);
  facts_free(&f);
}

#define SHAPE(body) shape_of(SLICE("{\"src\":\"a\",\"body\":{" body "}}")).hash

TEST(a_shape_has_the_type_and_the_fields_but_no_data)
{
  const uint64_t plain = SHAPE("\"type\":\"a\",\"ok\":false,\"list\":[],\"map\":{}");
  assert_true(plain == SHAPE("\"map\": {\"k\":true}, \"list\": [ ], \"ok\":7, \"type\": \"a\""));
  assert_true(plain != SHAPE("\"type\":\"b\",\"ok\":false,\"list\":[],\"map\":{}"));
  assert_true(plain != SHAPE("\"type\":\"a\",\"ok\":true,\"list\":[],\"map\":{}"));
  assert_true(plain != SHAPE("\"type\":\"a\",\"ok\":false,\"list\":[1],\"map\":{}"));
  assert_true(SHAPE("\"text\":\"\\\":{[\"") == SHAPE("\"text\":\"\""));
}

TEST(an_opaque_payload_counts_by_its_size_and_its_beginning_or_else_by_its_kind)
{
  const uint64_t plain = SHAPE("\"data\":\"CAMQARgCIAMoAzAEOgo=\"");
  assert_true(plain == SHAPE("\"data\":\"CAMQAhgBIAQoBDAFOgs=\""));
  assert_true(plain != SHAPE("\"data\":\"CAUQARgCIAMoAzAEOgo=\""));
  assert_true(plain != SHAPE("\"data\":\"CAMQARgCIAMoAzAEOgoCAMQARgCIAMoAzAEOgo==\""));
  assert_true(SHAPE("\"kind\":\"a\",\"data\":\"CAMQARgCIAMoAzAEOgo=\"") ==
              SHAPE("\"kind\":\"a\",\"data\":\"\""));
  assert_true(SHAPE("\"kind\":\"a\"") != SHAPE("\"kind\":\"b\""));
}
