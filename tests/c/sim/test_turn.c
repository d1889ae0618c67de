#include "unit.h"

#include "sim/turn/turn.h"
#include "wire/json_read.h"

#include <stdio.h>
#include <string.h>

static void assert_has(const struct bytes *text, const char *before, size_t value)
{
  char part[64];
  (void)snprintf(part, sizeof part, "%s%zu", before, value);
  assert_non_null(memmem(text->data, text->length, part, strlen(part)));
}

TEST(describes_its_structs_in_one_word_of_json)
{
  struct bytes text = {0}, scratch = {0};
  struct json_reader r;
  assert_int_equal(turn_describe(&text), 0);
  json_reader_init(&r, bytes_slice(&text), JSON_MAX_DEPTH, &scratch);
  assert_int_equal(json_skip(&r), 0);
  assert_null(memchr(text.data, ' ', text.length));
  assert_has(&text, "\"head\":{\"bytes\":", sizeof(struct turn_head));
  assert_has(&text, "\"answer\":{\"bytes\":", sizeof(struct turn_answer));
  assert_has(&text, "\"sync_ns\":", offsetof(struct turn_head, sync_ns));
  assert_has(&text, "\"TURN_KILL\":", TURN_KILL);
  bytes_free(&text);
  bytes_free(&scratch);
}
