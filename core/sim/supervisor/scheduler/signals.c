#include "sim/supervisor/scheduler/signals.h"

#include "sim/supervisor/tracee/tracee.h"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define STOPPING \
  (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) | SIGNAL_BIT(SIGTTOU))
#define HARMLESS \
  (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT))

/* Linux lets a process send siginfo to another process only with codes such as SI_QUEUE. So we send
 * the true code in si_errno, as OURS plus the code. */
enum { OURS = 0x48530000, MAX_CODE = 0x8000 };

enum { CONTINUED = 0xffff }; /* the wait status of a process that SIGCONT has resumed */

static void (*complete_timer)(const struct process *p, siginfo_t *info);

void signals_on_timer(void (*complete)(const struct process *p, siginfo_t *info))
{
  complete_timer = complete;
}

struct signal_sets signals_of(const struct thread *t)
{
  char status[TRACEE_FACT_BYTES];
  (void)tracee_fact(t, "status", status);
  const uint64_t caught = tracee_number(status, "\nSigCgt:", 16);
  return (struct signal_sets){
    .pending = tracee_number(status, "\nSigPnd:", 16) | tracee_number(status, "\nShdPnd:", 16),
    .blocked = tracee_number(status, "\nSigBlk:", 16),
    .caught = caught,
    .ignored = tracee_number(status, "\nSigIgn:", 16) | (HARMLESS & ~caught)};
}

static bool has_default_effect(const struct thread *t, int number)
{
  const struct signal_sets s = signals_of(t);
  return !((s.caught | s.ignored) & SIGNAL_BIT(number));
}

bool signals_is_fatal(const struct thread *t, int number)
{
  return !(SIGNAL_BIT(number) & (HARMLESS | STOPPING)) && has_default_effect(t, number);
}

/* --- choosing and waking ------------------------------------------------ */

static int blocks(const struct thread *t, int number)
{
  uint64_t blocked = 0;
  (void)ptrace(PTRACE_GETSIGMASK, t->tid, sizeof blocked, &blocked);
  return (blocked & SIGNAL_BIT(number)) != 0;
}

/* The oldest thread that can take a signal, or NULL. Linux prefers the first one too, and Python
 * relies on that. */
static struct thread *choose(const struct process *p, int number)
{
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (t->process == p && !(t->is_in_call && t->number == SYS_exit) && !blocks(t, number))
      return t;
  }
  return nullptr;
}

static void wake(struct thread *t)
{
  t->is_signalled = true;
  t->is_parked = false;
}

void signals_wake_all(const struct process *p)
{
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i]->process == p)
      wake(node.threads[i]);
}

static void wake_parents(const struct process *p)
{
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (t->process == p && (t->number == SYS_wait4 || t->number == SYS_waitid))
      t->is_parked = false;
  }
}

void signals_note_child(const struct process *parent)
{
  struct thread *t = choose(parent, SIGCHLD);
  if (t != nullptr)
    wake(t);
  else
    signals_wake_all(parent);
  wake_parents(parent);
}

/* Returns whether a signal is in the given queue. This is much quicker than signals_of. */
static bool has_queued(const struct thread *t, uint32_t queue)
{
  struct __ptrace_peeksiginfo_args first = {.flags = queue, .nr = 1};
  siginfo_t info;
  return ptrace(PTRACE_PEEKSIGINFO, t->tid, &first, &info) > 0;
}

/* A blocked signal stays pending, so `seen_signals` ensures that it wakes a call only once. */
void signals_look_for_io(void)
{
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (!t->process->owns_descriptors || !t->is_parked ||
        (!has_queued(t, PTRACE_PEEKSIGINFO_SHARED) && !has_queued(t, 0)))
      continue;
    const uint64_t pending = signals_of(t).pending;
    if (pending & ~t->seen_signals)
      wake(t);
    t->seen_signals = pending;
  }
}

/* --- sending ------------------------------------------------------------ */

/* Stops a process by a signal, or with SIGCONT lets it go on. */
static void set_stopped(struct process *p, int number)
{
  siginfo_t info = {.si_signo = SIGCHLD};
  p->is_stopped = number != SIGCONT;
  p->untold_status = p->is_stopped ? W_STOPCODE(number) : CONTINUED;
  if (p->parent == nullptr || p->parent->has_ended)
    return;
  info.si_code = p->is_stopped ? CLD_STOPPED : CLD_CONTINUED;
  info.si_pid = p->id;
  info.si_uid = node_user();
  info.si_status = number;
  signals_send(p->parent, nullptr, &info);
  wake_parents(p->parent);
}

void signals_send(struct process *p, struct thread *t, const siginfo_t *info)
{
  const int number = info->si_signo;
  siginfo_t packed = *info;
  packed.si_errno = OURS + info->si_code;
  packed.si_code = SI_QUEUE;
  if (t == nullptr)
    t = choose(p, number);
  if (SIGNAL_BIT(number) & STOPPING && t != nullptr && has_default_effect(t, number)) {
    if (!p->is_stopped)
      set_stopped(p, number);
    return;
  }
  if (number == SIGCONT && p->is_stopped)
    set_stopped(p, number);
  if (t != nullptr) {
    (void)syscall(SYS_rt_tgsigqueueinfo, p->pid, t->tid, number, &packed);
    wake(t);
  } else {
    (void)syscall(SYS_rt_sigqueueinfo, p->pid, number, &packed);
    signals_wake_all(p);
  }
}

void signals_translate(const struct process *p, siginfo_t *info)
{
  if (info->si_code == SI_QUEUE && info->si_errno > OURS - MAX_CODE &&
      info->si_errno < OURS + MAX_CODE) {
    info->si_code = info->si_errno - OURS;
    info->si_errno = 0;
    if (info->si_code == SI_TIMER && complete_timer != nullptr)
      complete_timer(p, info);
  } else if (info->si_signo == SIGCHLD) {
    info->si_pid = node_id_of(info->si_pid);
    info->si_utime = info->si_stime = 0;
  } else if (info->si_code == SI_USER) { /* such as SIGPIPE */
    info->si_pid = node_id_of(info->si_pid);
  }
}
