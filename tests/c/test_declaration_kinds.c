#include "node/declaration_kinds.h"
#include "unit.h"

TEST(each_kind_has_a_name_of_its_own_and_a_reader)
{
  const struct declaration_kind *kind = declaration_kinds;
  for (; kind->name != nullptr; kind++) {
    assert_ptr_equal(declaration_kind_named(slice_of(kind->name)), kind);
    assert_null(strchr(kind->name, ':')); /* it ends the name in a statement */
    assert_true(kind->use & (FOR_SIMULATOR | FOR_LIVE_HOST));
  }
  assert_true(kind > &declaration_kinds[DECLARE_TOO_MANY_TASKS]); /* no empty row ends the table */
}

TEST(no_field_has_a_name_that_the_readers_add)
{
  static const char *const added[] = {"kind", "node", "time_us", "count"};
  for (const struct declaration_kind *kind = declaration_kinds; kind->name != nullptr; kind++) {
    assert_null(kind->fields[DECLARATION_MAX_FIELDS].name);
    for (const struct declaration_field *field = kind->fields; field->name != nullptr; field++)
      for (size_t i = 0; i < sizeof added / sizeof *added; i++)
        assert_string_not_equal(field->name, added[i]);
  }
}

TEST(finds_no_kind_for_a_part_of_a_name)
{
  assert_null(declaration_kind_named(SLICE("polic")));
  assert_null(declaration_kind_named(SLICE("")));
}
