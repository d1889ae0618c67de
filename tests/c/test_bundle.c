#include "unit.h"

#include "base/bundle.h"
#include "base/lz.h"

#include <errno.h>

#define INSIDE BUNDLE_ROOT "/lua/a.lua"

TEST(a_file_of_the_bundle_is_read_whole_and_others_are_missing)
{
  const struct slice plain = SLICE("return 1, 1, 1, 1, 1, 1, 1, 1\0 and more");
  struct bytes packed = {0};
  char back[100];
  assert_int_equal(lz_pack(plain, &packed), 0);
  const struct bundle_file files[] = {{INSIDE, packed.data, plain.length, NULL, 0}, {0}};
  bundle_use(files);
  FILE *stream = bundle_open(INSIDE);
  assert_non_null(stream);
  assert_slice_equal((struct slice){back, fread(back, 1, sizeof back, stream)}, plain);
  assert_int_equal(fclose(stream), 0);
  assert_null(bundle_open(BUNDLE_ROOT "/lua/b.lua"));
  assert_int_equal(errno, ENOENT);
  stream = bundle_open("/dev/null"); /* of the machine */
  assert_non_null(stream);
  assert_int_equal(fclose(stream), 0);
  bundle_use(NULL);
  assert_null(bundle_find(INSIDE));
  assert_null(bundle_files()->path);
  bytes_free(&packed);
}
