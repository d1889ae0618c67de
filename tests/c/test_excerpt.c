#include "unit.h"

#include "script/excerpt.h"

TEST(it_quotes_the_line_that_an_error_names)
{
  struct error excerpt;
  excerpt_of_text("challenges/echo_1.lua:1: no way", &excerpt);
  assert_non_null(strstr(excerpt.text, "echo_1.lua:1 | #!"));
}

TEST(it_is_empty_without_such_a_line_of_lua)
{
  const char *const errors[] = {"no place", "Makefile:1: x", "missing.lua:1: x",
                                "challenges/echo_1.lua:9999: x"};
  for (size_t i = 0; i < COUNT_OF(errors); i++) {
    struct error excerpt = {"old"};
    excerpt_of_text(errors[i], &excerpt);
    assert_string_equal(excerpt.text, "");
  }
}
