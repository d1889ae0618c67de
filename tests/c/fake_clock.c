#include "fake_clock.h"

#include "unit.h"

#include <time.h>

static bool is_on;
static int64_t now_us;

void fake_clock_on(void)
{
  unit_need_wrapped_calls();
  now_us = 1'000'000;
  is_on = true;
}

void fake_clock_off(void)
{
  is_on = false;
}

void fake_clock_advance(int64_t duration_us)
{
  if (is_on && duration_us > 0)
    now_us += duration_us;
}

#ifndef HEARSAY_NO_WRAP
/* Wrapped by the linker, as in failing_alloc.c. */
int64_t __real_system_clock_us(clockid_t clock);
int64_t __wrap_system_clock_us(clockid_t clock);

int64_t __wrap_system_clock_us(clockid_t clock)
{
  return is_on && clock == CLOCK_MONOTONIC ? now_us : __real_system_clock_us(clock);
}
#endif
