/* Calls that send signals or wait for them. A signal never leaves the node. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/scheduler/threads.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/new_calls.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <unistd.h>

/* The decoded arguments of a call that sends a signal. */
struct request {
  int process, thread; /* ids; without a thread, `process` may also mean a group */
  bool is_for_thread;
  int number;
  long info; /* the address of a siginfo_t, or 0 */
};

static int read_request(const struct thread *t, struct request *r)
{
  const long *a = t->args;
  switch (t->number) {
  case SYS_kill:
    *r = (struct request){.process = (int)a[0], .number = (int)a[1]};
    return 0;
  case SYS_rt_sigqueueinfo:
    *r = (struct request){.process = (int)a[0], .number = (int)a[1], .info = a[2]};
    return r->process > 0 ? 0 : -ESRCH;
  case SYS_pidfd_send_signal:
    *r = (struct request){processes_id_of_fd(t, a[0]), .number = (int)a[1], .info = a[2]};
    return r->process > 0 ? 0 : r->process;
  case SYS_tkill:
    *r = (struct request){0, (int)a[0], true, (int)a[1], 0};
    return r->thread > 0 ? 0 : -EINVAL;
  default:
    *r =
      (struct request){(int)a[0], (int)a[1], true, (int)a[2], t->number == SYS_tgkill ? 0 : a[3]};
    return r->process > 0 && r->thread > 0 ? 0 : -EINVAL;
  }
}

static long kill_processes(const struct thread *t, int id, const siginfo_t *info)
{
  const struct thread *named = node_thread(id); /* the id of any thread means its process */
  struct process *const own = t->process;
  if (named != nullptr)
    id = named->process->id;
  const int hits_own = id != -1 && processes_is_meant(t, id, own);
  long result = hits_own ? 0 : -ESRCH;
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (p != own && processes_is_meant(t, id, p) && (!p->has_ended || p->parent != nullptr)) {
      result = 0;
      if (info->si_signo != 0 && !p->has_ended)
        threads_signal(p, nullptr, info);
    }
  if (hits_own && info->si_signo != 0) /* last, since it may free the thread */
    threads_signal(own, nullptr, info);
  return result;
}

long call_kill(struct thread *t)
{
  struct request r;
  siginfo_t info;
  const int error = read_request(t, &r);
  if (error != 0)
    return error;
  if (r.number < 0 || r.number >= NSIG)
    return -EINVAL;
  memset(&info, 0, sizeof info);
  info.si_code = r.is_for_thread ? SI_TKILL : SI_USER;
  info.si_pid = t->process->id;
  info.si_uid = node_user();
  if (r.info != 0 && tracee_peek(t, r.info, &info, sizeof info) != 0)
    return -EFAULT;
  info.si_signo = r.number;
  if (!r.is_for_thread)
    return kill_processes(t, r.process, &info);
  struct thread *to = node_thread(r.thread);
  if (to == nullptr || (r.process != 0 && r.process != to->process->id))
    return -ESRCH;
  if (r.number != 0)
    threads_signal(to->process, to, &info);
  return 0;
}

long call_sigsuspend(struct thread *t)
{
  return wait_masked(t, t->args[0]);
}

long call_sigtimedwait(struct thread *t)
{
  uint64_t wanted;
  siginfo_t info;
  if (tracee_peek(t, t->args[0], &wanted, sizeof wanted) != 0)
    return -EFAULT;
  long result = wait_read_timeout(t, t->args[2], 1, WAIT_RELATIVE);
  if (result == 0)
    result = wait_for_signals(t, wanted);
  if (result != CALL_KERNEL)
    return result;
  result = inject_call(t, t->number, t->args);
  if (result > 0 && t->args[1] != 0 && tracee_peek(t, t->args[1], &info, sizeof info) == 0) {
    signals_translate(t->process, &info);
    (void)tracee_poke(t, t->args[1], &info, sizeof info);
  }
  return result;
}
