#include "node/declaration.h"
#include "unit.h"

/* Writes a "problem" into `room`, and returns its statement. */
static struct statement write_problem(struct bytes *room, const char *part, const char *text)
{
  struct statement s;
  const struct field_value value =
    text != nullptr ? field_text(slice_of(text)) : (struct field_value){};
  assert_int_equal(
    declaration_write(DECLARATION(DECLARE_PROBLEM, field_text(slice_of(part)), value), &s, room),
    0);
  return s;
}

TEST(writes_the_given_fields_as_json)
{
  struct bytes room = {};
  const struct statement s = write_problem(&room, "disk", "\"full\"\n");
  assert_int_equal(s.kind, STATEMENT_STATE);
  assert_slice(s.value, "{\"part\":\"disk\",\"text\":\"\\\"full\\\"\\n\"}");
  assert_ptr_equal(declaration_kind_of(&s), &declaration_kinds[DECLARE_PROBLEM]);
  assert_true(declaration_is_of(&s, &declaration_kinds[DECLARE_PROBLEM]));
  assert_false(declaration_is_of(&s, &declaration_kinds[DECLARE_DISK]));
  bytes_free(&room);
}

TEST(only_the_key_fields_decide_the_subject)
{
  struct bytes rooms[3] = {};
  const struct statement full = write_problem(&rooms[0], "disk", "full");
  const struct statement healthy = write_problem(&rooms[1], "disk", nullptr);
  const struct statement other = write_problem(&rooms[2], "raft", "full");
  assert_slice(healthy.value, "{\"part\":\"disk\"}");
  assert_true(slice_equal(full.subject, healthy.subject));
  assert_false(slice_equal(full.subject, other.subject));
  for (size_t i = 0; i < 3; i++)
    bytes_free(&rooms[i]);
}

TEST(a_claim_carries_no_declaration)
{
  const struct statement s = {.kind = STATEMENT_CLAIM, .subject = SLICE("problem:0")};
  assert_null(declaration_kind_of(&s));
}

TEST(other_programs_can_declare_only_a_disk_and_a_topology)
{
  struct declaration d;
  struct statement s = {.kind = STATEMENT_HAS, .subject = SLICE("disk"), .value = SLICE("False")};
  assert_true(declaration_from_has(&d, &s));
  assert_true(d.fields[0].is_given && d.fields[0].number == 0);
  s.subject = SLICE("topology");
  s.value = SLICE("tree4");
  assert_true(declaration_from_has(&d, &s));
  assert_slice(d.fields[0].text, "tree4");
  s.subject = SLICE("policy");
  assert_false(declaration_from_has(&d, &s));
}
