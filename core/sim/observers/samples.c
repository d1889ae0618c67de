#include "sim/observers/samples.h"

#include "sim/observers/content.h"

void samples_see(struct samples *s, struct slice line)
{
  const uint64_t number = s->seen++;
  if (number % SAMPLES_STRIDE != 0)
    return;
  content_abridge(line, s->lines[number / SAMPLES_STRIDE % SAMPLES_KEPT], SAMPLES_BYTES);
}
