#include "unit.h"

#include "sim/images.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

static void keep(const char *key, char byte)
{
  FILE *file = tmpfile();
  assert_non_null(file);
  assert_int_equal(pwrite(fileno(file), &byte, 1, 0), 1);
  assert_int_equal(images_keep(slice_of(key), fileno(file)), 0);
  assert_int_equal(fclose(file), 0);
}

static char first_byte(const char *key)
{
  char byte = 0;
  assert_int_equal(pread(images_find(slice_of(key)), &byte, 1, 0), 1);
  return byte;
}

TEST(keeps_the_first_file_of_each_key_until_it_forgets_all)
{
  keep("db", 'a');
  keep("db2", 'b');
  keep("db", 'c');
  assert_int_equal(first_byte("db"), 'a');
  assert_int_equal(first_byte("db2"), 'b');
  const int fd = images_find(SLICE("db"));
  images_forget();
  assert_int_equal(images_find(SLICE("db")), -1);
  assert_int_equal(fcntl(fd, F_GETFD), -1);
}

TEST(refuses_a_closed_descriptor)
{
  assert_int_equal(images_keep(SLICE("db"), -1), -1);
  assert_int_equal(images_find(SLICE("db")), -1);
}
