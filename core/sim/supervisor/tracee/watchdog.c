#include "sim/supervisor/tracee/watchdog.h"

#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define PROBE_AFTER (20 * MS) /* of processor time */

enum { TICK_US = 250 * 1000, MAX_BLOCKED_TICKS = 8 };

/* In real time another thread might end the loop, so it may be no fault of the program. */
#define OTHERS_WAIT ". In virtual time its other threads cannot run meanwhile; try --real-time"

static const char *(*call_name)(long number);

static void on_tick(int signal_number)
{
  (void)signal_number;
}

void watchdog_start(const char *(*name_of_call)(long number))
{
  const struct sigaction action = {.sa_handler = on_tick};
  const struct itimerval ticks = {{0, TICK_US}, {0, TICK_US}};
  call_name = name_of_call;
  (void)sigaction(SIGALRM, &action, nullptr);
  (void)setitimer(ITIMER_REAL, &ticks, nullptr);
}

/* Asks the kernel directly: the C library would read the processor's clock, which is trapped. */
static int64_t processor_time(const struct process *p)
{
  clockid_t clock;
  struct timespec used;
  if (clock_getcpuclockid(p->pid, &clock) != 0 || syscall(SYS_clock_gettime, clock, &used) != 0)
    return 0;
  return used.tv_sec * SECOND + used.tv_nsec;
}

/* Returns whether the thread is blocked in the kernel (state S). A thread that waits for the disk
 * or for a processor has another state. */
static bool is_asleep(const struct thread *t)
{
  char text[TRACEE_FACT_BYTES];
  return strstr(tracee_fact(t, "status", text), "\nState:\tS") != nullptr;
}

static const char *name_of(const struct thread *t, char *text)
{
  text[strcspn(tracee_fact(t, "comm", text), "\n")] = '\0';
  return text;
}

void watchdog_fail_busy(const struct thread *t)
{
  char name[TRACEE_FACT_BYTES];
  const bool is_alone = node.thread_count <= 1;
  node_fail(is_alone ? ENDING_ENDLESS_LOOP : ENDING_BUSY_THREAD,
            "ran for %d s without a system call, as in an endless loop or a spin lock, in its "
            "thread \"%s\"%s",
            WATCHDOG_BUSY_S, name_of(t, name), is_alone || node.is_server ? "" : OTHERS_WAIT);
}

pid_t watchdog_wait(struct thread *t, pid_t which, int *status)
{
  char name[TRACEE_FACT_BYTES], call[TRACEE_FACT_BYTES];
  int64_t first = -1;
  for (int blocked_ticks = 0;;) {
    const pid_t tid = waitpid(which, status, __WALL);
    if (tid > 0)
      return tid;
    if (errno != EINTR)
      node_fail(ENDING_ENGINE, "lost a thread: %s", strerror(errno));
    const int64_t used = processor_time(t->process);
    first = first < 0 ? used : first;
    if (used - first >= WATCHDOG_BUSY_S * SECOND)
      watchdog_fail_busy(t);
    if (used - first >= PROBE_AFTER && t->probes > 0 && !t->is_probed) {
      t->probes--;
      t->is_probed = syscall(SYS_tgkill, t->process->pid, t->tid, SIGSTOP) == 0;
    }
    blocked_ticks = is_asleep(t) ? blocked_ticks + 1 : 0;
    if (blocked_ticks >= MAX_BLOCKED_TICKS)
      node_fail(ENDING_BLOCKED_CALL,
                "blocked in the system call %s, which cannot wait in virtual time, in its thread "
                "\"%s\"",
                call_name(strtol(tracee_fact(t, "syscall", call), nullptr, 10)), name_of(t, name));
  }
}
