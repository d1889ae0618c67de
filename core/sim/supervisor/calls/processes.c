/* Calls about processes and threads. The program sees only virtual ids, and only its own node. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/scheduler/futex_queue.h"
#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/scheduler/threads.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/new_calls.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

enum { BY_PIDFD = 3 }; /* P_PIDFD, which older C libraries lack */

bool processes_is_meant(const struct thread *t, int id, const struct process *p)
{
  if (id > 0)
    return p->id == id;
  return id == -1 || -p->group == (id == 0 ? -t->process->group : id);
}

int processes_id_of_fd(const struct thread *t, long fd)
{
  char name[32], facts[TRACEE_FACT_BYTES];
  (void)snprintf(name, sizeof name, "fdinfo/%d", (int)fd);
  const pid_t pid = (pid_t)tracee_number(tracee_fact(t, name, facts), "\nPid:", 10);
  if (pid == 0)
    return -EBADF;
  const int id = node_id_of(pid);
  return id != 0 ? id : -ESRCH;
}

/* --- waiting for children ----------------------------------------------- */

/* The arguments of wait4 or waitid. */
struct wait {
  bool is_waitid;
  int id; /* selects the children, as the pid argument of wait4 does */
  int options;
  long result, usage; /* addresses: of a status or a siginfo_t, and of a struct rusage */
};

static int read_wait(const struct thread *t, struct wait *w)
{
  const long *a = t->args;
  if (t->number == SYS_wait4) {
    *w = (struct wait){false, (int)a[0], (int)a[2] | WEXITED, a[1], a[3]};
    return 0;
  }
  *w = (struct wait){true, (int)a[1], (int)a[3], a[2], a[4]};
  if (!(w->options & (WEXITED | WSTOPPED | WCONTINUED)))
    return -EINVAL;
  switch ((int)a[0]) {
  case P_ALL:
    w->id = -1;
    return 0;
  case P_PID:
    return w->id > 0 ? 0 : -EINVAL;
  case P_PGID:
    w->id = w->id > 0 ? -w->id : 0;
    return 0;
  case BY_PIDFD:
    w->id = processes_id_of_fd(t, a[1]);
    return w->id > 0 ? 0 : w->id == -ESRCH ? -ECHILD : w->id;
  default:
    return -EINVAL;
  }
}

/* Lets the kernel reap a child, and hides its real pid and its processor time. */
static long reap(struct thread *t, const struct wait *w, struct process *child)
{
  const int64_t used = child->used + child->used_by_children;
  const long by_id[6] = {P_PID, child->pid, w->result, w->options | WNOHANG};
  const long by_pid[6] = {child->pid, w->result, (w->options & ~WEXITED) | WNOHANG};
  const long result = inject_call(t, t->number, w->is_waitid ? by_id : by_pid);
  if (w->is_waitid && w->result != 0)
    (void)tracee_poke(t, w->result + (long)offsetof(siginfo_t, si_pid), &child->id,
                      sizeof child->id);
  (void)clocks_write_usage(t, w->usage, used);
  if (!(w->options & WNOWAIT)) {
    t->process->used_by_children += used;
    child->parent = nullptr;
  }
  return result > 0 ? child->id : result;
}

/* Reports to the waiting parent that a child has stopped or continued. */
static long report_change(const struct thread *t, const struct wait *w, struct process *child)
{
  const int status = child->untold_status;
  siginfo_t info;
  memset(&info, 0, sizeof info);
  info.si_signo = SIGCHLD;
  info.si_code = child->is_stopped ? CLD_STOPPED : CLD_CONTINUED;
  info.si_pid = child->id;
  info.si_uid = node_user();
  info.si_status = child->is_stopped ? WSTOPSIG(status) : SIGCONT;
  if (!(w->options & WNOWAIT))
    child->untold_status = 0;
  (void)clocks_write_usage(t, w->usage, child->used);
  if (w->is_waitid)
    return w->result != 0 ? tracee_poke(t, w->result, &info, sizeof info) : 0;
  return w->result != 0 && tracee_poke(t, w->result, &status, sizeof status) != 0 ? -EFAULT
                                                                                  : child->id;
}

static bool has_changed(const struct wait *w, const struct process *child)
{
  if (child->has_ended)
    return w->options & WEXITED;
  return child->untold_status != 0 && w->options & (child->is_stopped ? WSTOPPED : WCONTINUED);
}

long call_wait(struct thread *t)
{
  static const siginfo_t no_child;
  struct wait w;
  struct process *oldest = nullptr;
  bool has_child = false;
  const int error = read_wait(t, &w);
  if (error != 0)
    return error;
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (p->parent == t->process && processes_is_meant(t, w.id, p)) {
      has_child = true;
      oldest = has_changed(&w, p) ? p : oldest;
    }
  if (!has_child)
    return -ECHILD;
  if (oldest != nullptr)
    return oldest->has_ended ? reap(t, &w, oldest) : report_change(t, &w, oldest);
  if (!(w.options & WNOHANG))
    return wait_or(t, 0, CALL_RESTART);
  schedule_spin(t, FREE_POLLS);
  return w.is_waitid && w.result != 0 ? tracee_poke(t, w.result, &no_child, sizeof no_child) : 0;
}

/* --- ending ------------------------------------------------------------- */

/* The kernel would not report the end of a process's main thread before the other threads have
 * ended. So the main thread only pretends to end, and waits for them. */
long call_exit(struct thread *t)
{
  static const int zero;
  struct thread *first = nullptr;
  int others = 0;
  if (!t->is_retry)
    futex_abandon(t);
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i] != t && node.threads[i]->process == t->process) {
      others++;
      first = node.threads[i]->tid == t->process->pid ? node.threads[i] : first;
    }
  if (first == nullptr && others > 0) {
    if (!t->is_retry && tracee_poke(t, t->clear_tid, &zero, sizeof zero) == 0)
      (void)futex_wake(t->process, t->clear_tid, 1, FUTEX_BITSET_MATCH_ANY, false);
    return CALL_PARK;
  }
  if (others == 1 && first->number == SYS_exit)
    first->is_parked = false;
  t->is_exiting = true;
  return CALL_KERNEL;
}

long call_exit_group(struct thread *t)
{
  threads_end_process(t->process);
  return CALL_KERNEL;
}

/* --- ids ---------------------------------------------------------------- */

static bool has_group(int session, int group)
{
  for (const struct process *p = node.processes; p != nullptr; p = p->next)
    if (node_process(p->id) != nullptr && p->session == session && p->group == group)
      return true;
  return false;
}

/* Handles setpgid. The first process of a node leads its session, but in real time it does not. So
 * we let it change its group, which a session leader may not do. */
static long set_group(const struct thread *t, struct process *p, int group)
{
  if (group < 0)
    return -EINVAL;
  if (p != t->process && p->parent != t->process)
    return -ESRCH;
  if (p != t->process && p->programs > 0)
    return -EACCES;
  if ((p->session == p->id && p != node.root) || p->session != t->process->session ||
      (group != 0 && group != p->id && !has_group(p->session, group)))
    return -EPERM;
  p->group = group != 0 ? group : p->id;
  return 0;
}

long call_group(struct thread *t)
{
  const int id = t->number == SYS_setsid ? 0 : (int)t->args[0];
  const struct thread *of = id == 0 ? t : node_thread(id);
  struct process *p = of != nullptr ? of->process : node_process(id);
  if (p == nullptr)
    return -ESRCH;
  switch (t->number) {
  case SYS_getpgid:
    return p->group;
  case SYS_getsid:
    return p->session;
  case SYS_setpgid:
    return set_group(t, p, (int)t->args[1]);
  default:
    if (p->group == p->id && p != node.root)
      return -EPERM;
    return p->session = p->group = p->id;
  }
}

long call_with_id(struct thread *t)
{
  long args[6];
  const int id = (int)t->args[0];
  const struct thread *thread = node_thread(id);
  const struct process *process = node_process(id);
  if (id <= 0)
    return CALL_KERNEL;
  if (thread == nullptr && process == nullptr)
    return -ESRCH;
  memcpy(args, t->args, sizeof args);
  args[0] = thread != nullptr ? thread->tid : process->pid;
  return inject_call(t, t->number, args);
}

long call_id(struct thread *t)
{
  const struct process *parent = t->process->parent;
  switch (t->number) {
  case SYS_getpid:
    shortcuts_offer(t);
    return t->process->id;
  case SYS_getppid:
    return parent != nullptr && !parent->has_ended ? parent->id : node.root->id - 1;
  case SYS_gettid:
    shortcuts_offer(t);
    return t->id;
  default:
    processor_hide_random_bits(t); /* the loader calls this before any constructor runs */
    t->clear_tid = t->args[0];
    (void)inject_call(t, t->number, t->args);
    return t->id;
  }
}
