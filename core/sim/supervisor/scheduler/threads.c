#include "sim/supervisor/scheduler/threads.h"

#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/scheduler/futex_queue.h"
#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/scheduler/spinning.h"
#include "sim/supervisor/tracee/core_file.h"
#include "sim/supervisor/tracee/exits.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"
#include "sim/supervisor/tracee/watchdog.h"

#include <errno.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
  FIRST_ID = 5000000, /* above any real pid, so that a call that we miss reaches no process */
  ID_RANGE = 100000000,
  MAX_THREADS = 10000
};

static pid_t early_child; /* a child that stopped before its parent's fork or clone was reported */

/* --- births ------------------------------------------------------------- */

static void inherit(struct process *p, const struct process *parent)
{
  p->command = parent->command;
  p->group = parent->group;
  p->session = parent->session;
  p->umask = parent->umask;
  p->nice = parent->nice;
  p->processors = parent->processors;
  p->has_stale_files = parent->has_stale_files;
  memcpy(p->near_pages, parent->near_pages, sizeof p->near_pages);
}

static struct process *add_process(pid_t pid, struct process *parent)
{
  struct process *p = node_need(calloc(1, sizeof *p));
  *p = (struct process){.pid = pid,
                        .id = node.next_id,
                        .group = node.next_id,
                        .session = node.next_id,
                        .umask = 022,
                        .processors = (UINT64_C(1) << NODE_PROCESSORS) - 1,
                        .pidfd = tracee_open(pid),
                        .parent = parent,
                        .next = node.processes};
  node.processes = p;
  if (parent != nullptr)
    inherit(p, parent);
  if (p->pidfd < 0)
    node_fail(ENDING_ENGINE, "could not be traced: pidfd_open: %s", strerror(errno));
  p->folder = parent != nullptr ? strdup(parent->folder) : getcwd(nullptr, 0);
  if (p->folder == nullptr)
    node_fail(ENDING_NOT_STARTED, "has no working folder: %s", strerror(errno));
  if (strcmp(p->folder, "/") == 0)
    p->folder[0] = '\0';
  return p;
}

static struct thread *add_thread(pid_t tid, struct process *p)
{
  if (node.thread_count == MAX_THREADS)
    node_fail(ENDING_ENGINE, "has more than %d threads", MAX_THREADS);
  node.threads =
    node_need(reallocarray(node.threads, (size_t)node.thread_count + 1, sizeof *node.threads));
  struct thread *t = node_need(calloc(1, sizeof *t));
  t->tid = tid;
  t->id = node.next_id++;
  t->process = p;
  node.threads[node.thread_count++] = t;
  return t;
}

struct process *threads_add_root(pid_t pid)
{
  if (node.root == nullptr)
    node.next_id = FIRST_ID + (int)rng_below(&node.entropy, ID_RANGE);
  struct process *p = add_process(pid, nullptr);
  p->is_root = true;
  if (node.root == nullptr)
    node.root = p;
  (void)add_thread(pid, p);
  return p;
}

/* Adds the child of a fork or clone, and replaces the real ids that the kernel has stored. */
static void take_child(struct thread *t, int event)
{
  unsigned long tid = 0;
  int status;
  (void)ptrace(PTRACE_GETEVENTMSG, t->tid, nullptr, &tid);
  processor_read_call(t);
  if (early_child != (pid_t)tid)
    (void)watchdog_wait(t, (pid_t)tid, &status);
  early_child = 0;
  node.stops++;
  const long flags = t->number == SYS_clone ? t->args[0] : 0, child_tid = processor_child_tid(t);
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  struct thread *child =
    add_thread((pid_t)tid, is_thread ? t->process : add_process((pid_t)tid, t->process));
  if (flags & CLONE_PARENT_SETTID)
    (void)tracee_poke(t, t->args[2], &child->id, sizeof child->id);
  if (flags & CLONE_CHILD_SETTID)
    (void)tracee_poke(child, child_tid, &child->id, sizeof child->id);
  child->clear_tid = flags & CLONE_CHILD_CLEARTID ? child_tid : 0;
  t->child_id = is_thread ? 0 : child->id; /* no runtime reads the result for a thread */
  t->holder = event == PTRACE_EVENT_VFORK ? child->process : nullptr;
}

/* --- ends --------------------------------------------------------------- */

static void remove_thread(struct thread *t)
{
  int kept = 0;
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i] != t)
      node.threads[kept++] = node.threads[i];
  node.thread_count = kept;
  if (node.current == t)
    node.current = nullptr;
  descriptors_forget(t);
  bytes_free(&t->watched);
  free(t);
}

/* A process has ended or called exec: its threads are gone, and a vfork returns. The thread that
 * called exec stays. */
static void leave_memory(struct process *p)
{
  map_free(&p->offered);
  p->plain_streams = 0;
  memset(p->quick_reads, 0, sizeof p->quick_reads);
  for (int i = node.thread_count; i-- > 0;) {
    struct thread *t = node.threads[i];
    if (t->holder == p)
      t->holder = nullptr;
    if (t->process == p && (p->has_ended || t != node.current))
      remove_thread(t);
  }
  node.must_poll = true;
}

/* Notifies the parent and the children of a process that has ended. The children may have asked for
 * a signal at their parent's death. */
static void bury(struct process *p)
{
  for (struct process *child = node.processes; child != nullptr; child = child->next)
    if (child->parent == p && child->has_ended)
      child->parent = nullptr;
    else if (child->parent == p)
      signals_wake_all(child);
  if (p->parent == nullptr)
    return;
  signals_note_child(p->parent);
  if (p->parent->has_ended || kill(p->pid, 0) != 0) /* a parent may ignore its children's ends */
    p->parent = nullptr;
}

/* Handles what waitpid says of a thread that has ended, or that we do not wait for. */
static void take_note(pid_t tid, int status)
{
  if (WIFSTOPPED(status)) {
    early_child = tid;
    return;
  }
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (p->pid == tid && !p->has_ended) {
      p->has_ended = true;
      p->status = status;
      (void)close(p->pidfd);
      leave_memory(p);
      bury(p);
      if (!p->is_root)
        exits_report_child(status);
      if (p->is_root && !node.root->has_ended)
        node.root = p;
    }
}

static void kill_process(const struct process *p)
{
  if (!p->has_ended)
    (void)kill(p->pid, SIGKILL);
  while (!p->has_ended) {
    int status = 0;
    const pid_t tid = waitpid(-1, &status, __WALL);
    if (tid > 0 || errno != EINTR)
      take_note(tid > 0 ? tid : p->pid, status);
  }
}

bool threads_are_done(void)
{
  struct pollfd out = {.fd = node.output_fds[0]};
  return node.root->has_ended && (node.is_server || node.thread_count == 0 || poll(&out, 1, 0) > 0);
}

void threads_kill_all(void)
{
  /* Kill all processes before waiting for any, so that waitpid returns even if a failure has made
   * us miss the end of a process. */
  for (const struct process *p = node.processes; p != nullptr; p = p->next)
    if (!p->has_ended)
      (void)kill(p->pid, SIGKILL);
  for (const struct process *p = node.processes; p != nullptr; p = p->next)
    kill_process(p);
  while (waitpid(-1, nullptr, __WALL | WNOHANG) > 0) { /* orphans */
  }
  while (node.processes != nullptr) {
    struct process *p = node.processes;
    node.processes = p->next;
    free(p->folder);
    free(p);
  }
  node.root = nullptr;
  early_child = 0;
}

/* --- signals ------------------------------------------------------------ */

/* Releases the robust mutexes of a process that is about to end. */
static void abandon_mutexes(const struct process *p)
{
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i]->process == p)
      futex_abandon(node.threads[i]);
}

void threads_end_process(const struct process *p)
{
  if (node.processes->next != nullptr)
    abandon_mutexes(p);
}

void threads_signal(struct process *p, struct thread *t, const siginfo_t *info)
{
  if (info->si_signo != SIGKILL) {
    signals_send(p, t, info);
    return;
  }
  threads_end_process(p);
  kill_process(p);
}

/* Returns the signal to deliver, or 0 if it came from an instruction that we emulate. */
static int take_signal(struct thread *t, int signal_number)
{
  siginfo_t info;
  if (ptrace(PTRACE_GETSIGINFO, t->tid, nullptr, &info) != 0)
    return 0;
  if (signal_number == SIGSEGV && info.si_code == SI_KERNEL && processor_emulate(t))
    return 0;
  signals_translate(t->process, &info);
  (void)ptrace(PTRACE_SETSIGINFO, t->tid, nullptr, &info);
  if (node.is_inspected && core_file_is_due(signal_number) && signals_is_fatal(t, signal_number))
    core_file_keep_crash(t, &info);
  if (node.processes->next != nullptr && signals_is_fatal(t, signal_number))
    abandon_mutexes(t->process);
  return signal_number;
}

/* --- running ------------------------------------------------------------ */

/* Waits for the next stop of a thread. Returns 0, or -1 if it has ended and was freed. */
static int wait_for_stop(struct thread *t, int *status)
{
  struct process *p = t->process;
  while (!p->has_ended) {
    const pid_t tid = watchdog_wait(t, -1, status);
    if (WIFSTOPPED(*status) && (tid == t->tid || *status >> 16 == PTRACE_EVENT_EXEC))
      return 0;
    if (tid == t->tid && t->is_exiting && tid != p->pid) {
      const long address = t->clear_tid;
      remove_thread(t);
      (void)futex_wake(p, address, 1, FUTEX_BITSET_MATCH_ANY, false);
      break;
    }
    take_note(tid, *status);
  }
  return -1;
}

/* Lets a thread run to its next stop, through any interruptions by the watchdog. Returns 0; or -1 if
 * it has ended, or is stalled since it spins. */
static int run_to_stop(struct thread *t, long signal_number, int *status)
{
  enum { PROBES = 2 };
  enum spinning found = spinning_resume(t, &signal_number, status);
  for (int probes = node.thread_count > 1 ? PROBES : 0; found == SPINNING_NOT; signal_number = 0) {
    t->probes = probes;
    (void)ptrace(PTRACE_CONT, t->tid, nullptr, signal_number);
    if (wait_for_stop(t, status) != 0)
      return -1;
    probes = t->probes;
    t->probes = 0;
    if (!t->is_probed || *status >> 8 != SIGSTOP)
      return 0;
    t->is_probed = false;
    found = spinning_look(t, status);
  }
  return found == SPINNING_STALLED ? -1 : 0;
}

/* Discards the watchdog's pending SIGSTOP. The thread has reached a call before that signal
 * arrived, and the signal would interrupt the call. */
static void drop_probe(struct thread *t)
{
  t->has_run = t->is_probed = false;
  (void)inject_call(t, SYS_getpid, t->args);
  inject_rewind(t);
}

/* Reports the executable that a process runs. We ask the kernel, since only it knows the
 * interpreter of a script on the real file system. */
static void note_executable(const struct process *p)
{
  char link[32], path[PATH_MAX] = {};
  (void)snprintf(link, sizeof link, "/proc/%d/exe", (int)p->pid);
  if (readlink(link, path, sizeof path - 1) > 0 && access(path, F_OK) == 0)
    notes_add_once(TURN_NOTE_PROGRAM, path);
}

int threads_resume(struct thread *t)
{
  if (t->child_id != 0) {
    (void)inject_finish_call(t);
    processor_answer(t, t->child_id);
    t->child_id = 0;
  }
  for (long signal_number = 0;;) {
    int status;
    node.stops++;
    node.resumes++;
    node.clock->reads = 0;
    if (run_to_stop(t, signal_number, &status) != 0)
      return 0;
    const int event = status >> 16;
    signal_number = 0;
    if (event == PTRACE_EVENT_SECCOMP) {
      processor_read_call(t);
      if (t->is_probed)
        drop_probe(t);
      return 1;
    }
    if (event == PTRACE_EVENT_EXEC) {
      t->tid = t->process->pid;
      t->id = t->process->id;
      t->process->programs++;
      note_executable(t->process);
      leave_memory(t->process);
      shared_pages_after_exec(t);
    } else if (event != 0) {
      take_child(t, event);
      return 0;
    } else {
      signal_number = take_signal(t, WSTOPSIG(status));
    }
  }
}
