#include "sim/supervisor/tracee/inject.h"

#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/watchdog.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

static bool is_live_thread(pid_t tid)
{
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i]->tid == tid)
      return true;
  return false;
}

/* The kinds of ptrace stop. Each value is the status of waitpid, shifted right by 8 bits. */
enum stop {
  BREAKPOINT = SIGTRAP,
  END_OF_CALL = SIGTRAP | 0x80,
  BEFORE_CALL = SIGTRAP | PTRACE_EVENT_SECCOMP << 8
};

static void run_to(struct thread *t, enum stop stop)
{
  int status;
  do {
    node.stops++;
    (void)ptrace(stop == END_OF_CALL ? PTRACE_SYSCALL : PTRACE_CONT, t->tid, nullptr, nullptr);
    while (!is_live_thread(watchdog_wait(t, -1, &status))) { /* an orphan that had ended */
    }
    if (!WIFSTOPPED(status))
      node_fail(ENDING_ENGINE, "was killed from outside, perhaps for lack of memory");
  } while (status >> 8 != (int)stop);
}

/* The thread executes its call instruction again. All signals are blocked meanwhile, so that no
 * handler runs. */
void inject_rewind(struct thread *t)
{
  uint64_t blocked = 0, all = UINT64_MAX;
  if (!t->has_run)
    return;
  (void)ptrace(PTRACE_GETSIGMASK, t->tid, sizeof blocked, &blocked);
  (void)ptrace(PTRACE_SETSIGMASK, t->tid, sizeof all, &all);
  processor_repeat_call(t);
  run_to(t, BEFORE_CALL);
  (void)ptrace(PTRACE_SETSIGMASK, t->tid, sizeof blocked, &blocked);
  t->has_run = false;
}

long inject_finish_call(struct thread *t)
{
  run_to(t, END_OF_CALL);
  processor_read_call(t);
  t->has_run = true;
  return processor_result(t);
}

long inject_call(struct thread *t, long number, const long args[6])
{
  inject_rewind(t);
  processor_set_call(t, number, args);
  run_to(t, END_OF_CALL);
  t->has_run = true;
  return processor_result(t);
}

long inject_at_entry(struct thread *t, long number, const long args[6])
{
  processor_set_call(t, number, args);
  run_to(t, BREAKPOINT);
  return processor_result(t);
}
