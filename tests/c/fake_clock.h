/* fake_clock.h - a monotonic clock that the test controls, for code on the real platform.
 *
 * While it is on, time passes only when the test says so, or when a call of system_poll times out.
 * That call still waits in real time, so other threads can finish their work. The clock is for one
 * thread. Where the linker cannot wrap calls, a test that turns it on is skipped. */
#ifndef HEARSAY_TESTS_FAKE_CLOCK_H
#define HEARSAY_TESTS_FAKE_CLOCK_H

#include <stdint.h>

void fake_clock_on(void);
void fake_clock_off(void);

/* Does nothing while the clock is off. */
void fake_clock_advance(int64_t duration_us);

#endif
