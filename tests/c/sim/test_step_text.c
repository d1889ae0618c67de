#include "unit.h"

#include "sim/recorder/step_text.h"

TEST(a_step_is_a_line_of_json_that_names_a_file_once)
{
  struct step_text t = {0};
  const struct step_place at = {"a\".lua", 3, 1};
  step_text_open(&t, "timer");
  step_text_place(&t, &at);
  step_text_event(&t, "line", &at);
  step_text_flag(&t, "no", 0);
  step_text_event(&t, "end", NULL);
  step_text_flag(&t, "yes", 1);
  step_text_close(&t);
  assert_slice(bytes_slice(&t.out),
               "{\"cause\":\"timer\",\"file\":\"a\\\".lua\",\"line\":3,\"call\":1,\"events\":["
               "{\"kind\":\"line\",\"line\":3,\"call\":1},{\"kind\":\"end\",\"yes\":true}]}\n");
  step_text_open(&t, "start");
  step_text_close(&t);
  assert_slice(bytes_slice(&t.out), "{\"cause\":\"start\",\"events\":[]}\n");
  bytes_free(&t.out);
}
