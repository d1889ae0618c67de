/* timeout(1), and shells that end a job, send the same signal to a process and to its group. So a
 * second one right after the first does not count. */
#include "sim/interrupt.h"

#include "base/system.h"

#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <sys/time.h>
#include <unistd.h>

enum { SAME_US = 200 * 1000, GRACE_US = 1500 * 1000, TICK_US = 50 * 1000, EXIT_INTERRUPTED = 2 };
enum { TEST_US = 100 * 1000 }; /* between two tests of a condition */

static _Atomic int64_t first_us; /* when the first one came; 0: none did */
static volatile sig_atomic_t is_terminated;
static thread_local int64_t thread_deadline_us;
static thread_local const _Atomic int *thread_flag;
static thread_local struct condition {
  bool (*holds)(void);
  int64_t next_test_us;
  int has_held;
} thread_condition;

/* Several threads use up the processor time of the grace before it has passed on the clock. */
static void end_if_late(int signal_number)
{
  static const char text[] = "\nhearsay: interrupted; finishing up would have taken too long\n";
  (void)signal_number;
  if (system_clock_us(CLOCK_MONOTONIC) - first_us < GRACE_US)
    return;
  (void)!write(STDERR_FILENO, text, sizeof text - 1);
  _exit(EXIT_INTERRUPTED);
}

/* The grace counts processor time, so a busy machine, or a wait for others, cuts nothing short. */
static void begin_grace(void)
{
  const struct itimerval timer = {.it_value = {GRACE_US / 1000000, GRACE_US % 1000000},
                                  .it_interval = {0, TICK_US}};
  struct sigaction action = {.sa_handler = end_if_late, .sa_flags = SA_RESTART};
  (void)sigemptyset(&action.sa_mask);
  (void)sigaction(SIGPROF, &action, nullptr);
  (void)setitimer(ITIMER_PROF, &timer, nullptr);
}

static void take_note(int signal_number)
{
  int64_t none = 0, now_us = system_clock_us(CLOCK_MONOTONIC);
  if (signal_number == SIGTERM)
    is_terminated = 1;
  if (atomic_compare_exchange_strong(&first_us, &none, now_us)) {
    begin_grace();
    return;
  }
  if (now_us - none < SAME_US)
    return;
  (void)signal(signal_number, SIG_DFL);
  (void)raise(signal_number); /* arrives when this handler returns */
}

void interrupt_watch(void)
{
  struct sigaction action = {.sa_handler = take_note};
  (void)sigemptyset(&action.sa_mask);
  (void)sigaction(SIGINT, &action, nullptr);
  (void)sigaction(SIGTERM, &action, nullptr);
}

int interrupt_forget(void)
{
  const struct itimerval off = {};
  if (is_terminated)
    return -1;
  (void)setitimer(ITIMER_PROF, &off, nullptr);
  first_us = 0;
  return 0;
}

void interrupt_at(int64_t deadline_us)
{
  thread_deadline_us = deadline_us;
}

void interrupt_while(const _Atomic int *flag)
{
  thread_flag = flag;
}

void interrupt_when(bool (*holds)(void))
{
  thread_condition = (struct condition){.holds = holds};
}

static int has_held(struct condition *c)
{
  if (!c->has_held && system_clock_us(CLOCK_MONOTONIC) >= c->next_test_us) {
    c->has_held = c->holds();
    c->next_test_us = system_clock_us(CLOCK_MONOTONIC) + TEST_US;
  }
  return c->has_held;
}

int interrupt_came(void)
{
  return first_us != 0 || (thread_flag != nullptr && *thread_flag) ||
         (thread_condition.holds != nullptr && has_held(&thread_condition)) ||
         (thread_deadline_us != 0 && system_clock_us(CLOCK_MONOTONIC) >= thread_deadline_us);
}
