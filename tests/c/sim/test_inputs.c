#include "sim/inputs.h"
#include "sim/interrupt.h"
#include "temp_file.h"
#include "unit.h"

#include <stdio.h>

TEST(lists_a_removed_file_once_and_interrupts_for_it)
{
  struct temp_file file;
  struct bytes paths = {0};
  temp_file_script(&file, "return 1");
  inputs_begin();
  inputs_note(file.path);
  inputs_note("no/such/file");
  assert_false(inputs_have_changed());
  temp_file_remove(&file);
  inputs_note(file.path);
  assert_int_equal(inputs_list(&paths, 1), 0);
  assert_string_equal(paths.data, file.path);
  assert_int_equal(paths.length, strlen(file.path) + 1);
  bytes_free(&paths);

  interrupt_when(inputs_have_changed);
  assert_true(interrupt_came());
  interrupt_when(NULL);
  assert_false(interrupt_came());

  inputs_ignore(file.path);
  assert_false(inputs_have_changed());
}

TEST(keeps_a_bounded_number_of_paths)
{
  char path[] = "none/00000";
  struct bytes paths = {0};
  inputs_begin();
  for (int i = 0; i < 35000; i++) {
    (void)snprintf(path, sizeof path, "none/%05d", i);
    inputs_note(path);
  }
  assert_int_equal(inputs_list(&paths, 0), 0);
  assert_in_range(paths.length / sizeof path, 20000, 34000);
  bytes_free(&paths);
  inputs_begin();
  assert_int_equal(inputs_list(&paths, 0), 0);
  assert_int_equal(paths.length, 0);
}
