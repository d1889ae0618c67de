#include "sim/supervisor/main/call_table.h"

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/dispatch/dispatch.h"
#include "sim/supervisor/files/fifos.h"
#include "sim/supervisor/files/files.h"
#include "sim/supervisor/files/inodes.h"
#include "sim/supervisor/files/unix_sockets.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/net/interfaces.h"
#include "sim/supervisor/tracee/new_calls.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/processor.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

struct call {
  const char *name;
  long (*handler)(struct thread *t);
  enum call_kind kind;
  uint32_t action;          /* what the seccomp filter returns */
  int error;                /* the errno with which a refused call fails */
  transfer_decoder *decode; /* of a read or a write */
};

static const struct call *find(long number);

static long refuse(struct thread *t)
{
  return notes_refuse(find(t->number)->error, "called %s", call_name(t->number));
}

static long decline(struct thread *t)
{
  return notes_decline(ENOSYS, "not implemented", "made the system call %s", call_name(t->number));
}

static long warn(struct thread *t)
{
  if (node.is_server)
    return t->number == SYS_shmget ? call_shared_memory(t) : refuse(t);
  (void)notes_refuse(0, "called %s to reach outside this node", call_name(t->number));
  return CALL_KERNEL;
}

static long receive(struct thread *t)
{
  return dispatch_transfers(t, find(t->number)->decode, dispatch_read);
}

static long transmit(struct thread *t)
{
  return dispatch_transfers(t, find(t->number)->decode, dispatch_write);
}

#define ROW(call, ...) [SYS_##call] = {.name = #call, __VA_ARGS__}
#define TRACED(call, ...) ROW(call, .action = SECCOMP_RET_TRACE, __VA_ARGS__)
#define STOP(call, function, cost) TRACED(call, .handler = (function), .kind = CALL_##cost)
#define READ(call, decoder) TRACED(call, .handler = receive, .decode = (decoder))
#define WRITE(call, decoder) \
  TRACED(call, .handler = transmit, .decode = (decoder), .kind = CALL_EFFECT)
#define ANSWER(call, code) ROW(call, .action = SECCOMP_RET_ERRNO | (code), .error = (code))
#define REFUSE(call, code) TRACED(call, .handler = refuse, .error = (code))
#define ABSENT(call) TRACED(call, .handler = decline)
#define WARN(call) TRACED(call, .handler = warn, .error = ENOSYS)
#define FOR_SERVERS(call, function) ROW(call, .handler = (function))
#define MAY_BLOCK(call) ROW(call, .handler = nullptr)

static const struct call calls[NODE_CALLS] = {
  STOP(futex, call_futex, RUNTIME),
  STOP(nanosleep, call_sleep, RUNTIME),
  STOP(clock_nanosleep, call_sleep, RUNTIME),
  STOP(epoll_pwait, call_epoll, RUNTIME),
  STOP(epoll_pwait2, call_epoll, RUNTIME),
  STOP(ppoll, call_poll, RUNTIME),
  STOP(pselect6, call_select, RUNTIME),

  READ(read, decode_plain),
  READ(readv, decode_vector),
  READ(preadv2, decode_vector_flags),
  READ(recvfrom, decode_recvfrom),
  READ(recvmsg, decode_message),
  READ(recvmmsg, decode_recvmmsg),
  WRITE(write, decode_plain),
  WRITE(writev, decode_vector),
  WRITE(pwrite64, decode_plain_at),
  WRITE(pwritev, decode_vector_at),
  WRITE(pwritev2, decode_vector_flags),
  WRITE(sendto, decode_sendto),
  WRITE(sendmsg, decode_message),
  WRITE(sendmmsg, decode_sendmmsg),
  STOP(sendfile, call_copy, EFFECT),
  STOP(copy_file_range, call_copy, EFFECT),
  STOP(splice, call_copy, EFFECT),
  STOP(tee, call_copy, EFFECT),
  STOP(io_setup, call_io_setup, QUIET),
  STOP(io_destroy, call_io_destroy, QUIET),
  STOP(io_submit, call_io_submit, EFFECT),
  STOP(io_getevents, call_io_getevents, RUNTIME),
  STOP(inotify_init1, call_inotify_init, QUIET),
  STOP(inotify_add_watch, call_inotify_add_watch, QUIET),
  STOP(inotify_rm_watch, call_inotify_rm_watch, QUIET),
  STOP(close, call_close, QUIET),
  STOP(close_range, call_close, QUIET),
  STOP(dup3, call_close, QUIET),
  STOP(flock, call_flock, RUNTIME),
  STOP(fcntl, call_fcntl, RUNTIME),

  STOP(socket, call_socket, QUIET),
  STOP(bind, call_bind, QUIET),
  STOP(connect, call_connect, QUIET),
  STOP(listen, call_listen, QUIET),
  STOP(accept, call_accept, RUNTIME),
  STOP(accept4, call_accept, RUNTIME),
  STOP(getsockname, call_socket_name, QUIET),
  STOP(getpeername, call_socket_name, QUIET),
  STOP(getsockopt, call_getsockopt, QUIET),

  /* These stop only a server. */
  FOR_SERVERS(setsockopt, call_setsockopt),
  FOR_SERVERS(shutdown, call_shutdown),
  FOR_SERVERS(ioctl, call_ioctl),
  FOR_SERVERS(uname, call_uname),
  FOR_SERVERS(shmat, call_shared_memory),
  FOR_SERVERS(shmctl, call_shared_memory),
  FOR_SERVERS(getuid, call_user),
  FOR_SERVERS(geteuid, call_user),
  FOR_SERVERS(getresuid, call_user),
  FOR_SERVERS(getgid, call_user),
  FOR_SERVERS(getegid, call_user),
  FOR_SERVERS(getresgid, call_user),
  FOR_SERVERS(setuid, call_user),
  FOR_SERVERS(setreuid, call_user),
  FOR_SERVERS(setresuid, call_user),
  FOR_SERVERS(setgid, call_user),
  FOR_SERVERS(setregid, call_user),
  FOR_SERVERS(setresgid, call_user),

  STOP(kill, call_kill, RUNTIME),
  STOP(tkill, call_kill, RUNTIME),
  STOP(tgkill, call_kill, RUNTIME),
  STOP(rt_sigqueueinfo, call_kill, RUNTIME),
  STOP(rt_tgsigqueueinfo, call_kill, RUNTIME),
  STOP(pidfd_send_signal, call_kill, RUNTIME),
  STOP(rt_sigsuspend, call_sigsuspend, RUNTIME),
  STOP(rt_sigtimedwait, call_sigtimedwait, RUNTIME),
  STOP(signalfd4, call_signalfd, QUIET),

  STOP(wait4, call_wait, RUNTIME),
  STOP(waitid, call_wait, RUNTIME),
  STOP(exit, call_exit, RUNTIME),
  STOP(exit_group, call_exit_group, QUIET),
  STOP(getpid, call_id, QUIET),
  STOP(getppid, call_id, QUIET),
  STOP(gettid, call_id, QUIET),
  STOP(set_tid_address, call_id, QUIET),
  STOP(getpgid, call_group, QUIET),
  STOP(setpgid, call_group, QUIET),
  STOP(getsid, call_group, QUIET),
  STOP(setsid, call_group, QUIET),
  STOP(pidfd_open, call_with_id, QUIET),
  STOP(prlimit64, call_with_id, QUIET),
  STOP(get_robust_list, call_with_id, QUIET),
  STOP(process_vm_readv, call_with_id, QUIET),
  STOP(process_vm_writev, call_with_id, QUIET),
  STOP(sched_getattr, call_with_id, QUIET),
  STOP(sched_rr_get_interval, call_with_id, QUIET),

  STOP(clock_gettime, call_clock, RUNTIME),
  STOP(clock_getres, call_clock, QUIET),
  STOP(gettimeofday, call_clock, RUNTIME),
  STOP(getrusage, call_usage, RUNTIME),
  STOP(times, call_usage, RUNTIME),
  STOP(getrandom, call_machine, RUNTIME),
  STOP(sched_yield, call_machine, RUNTIME),
  STOP(sched_getparam, call_machine, QUIET),
  STOP(getcpu, call_machine, QUIET),
  STOP(sysinfo, call_machine, QUIET),
  STOP(sched_getaffinity, call_affinity, QUIET),
  STOP(sched_setaffinity, call_affinity, QUIET),
  STOP(getpriority, call_priority, QUIET),
  STOP(setpriority, call_priority, QUIET),

  STOP(setitimer, call_itimer, RUNTIME),
  STOP(getitimer, call_itimer, RUNTIME),
  STOP(timer_create, call_timer, RUNTIME),
  STOP(timer_settime, call_timer, RUNTIME),
  STOP(timer_gettime, call_timer, RUNTIME),
  STOP(timer_getoverrun, call_timer, RUNTIME),
  STOP(timer_delete, call_timer, RUNTIME),
  STOP(timerfd_create, call_timerfd, RUNTIME),
  STOP(timerfd_settime, call_timerfd, RUNTIME),
  STOP(timerfd_gettime, call_timerfd, RUNTIME),

  STOP(openat, call_open, QUIET),
  STOP(newfstatat, call_stat, QUIET),
  STOP(fstat, call_stat, QUIET),
  STOP(statx, call_statx, QUIET),
  STOP(statfs, call_statfs, QUIET),
  STOP(fstatfs, call_statfs, QUIET),
  STOP(faccessat, call_access, QUIET),
  STOP(faccessat2, call_access, QUIET),
  STOP(readlinkat, call_readlink, QUIET),
  STOP(getdents64, call_list, QUIET),
  STOP(chdir, call_chdir, QUIET),
  STOP(fchdir, call_chdir, QUIET),
  STOP(getcwd, call_getcwd, QUIET),
  STOP(execve, call_exec, QUIET),
  STOP(execveat, call_exec, QUIET),
  STOP(mkdirat, call_mkdir, QUIET),
  STOP(mknodat, call_mknod, QUIET),
  STOP(symlinkat, call_symlink, EFFECT),
  STOP(unlinkat, call_unlink, EFFECT),
  STOP(linkat, call_link, EFFECT),
  STOP(renameat2, call_rename, EFFECT),
  STOP(truncate, call_truncate, EFFECT),
  STOP(ftruncate, call_ftruncate, EFFECT),
  STOP(fallocate, call_fallocate, EFFECT),
  STOP(fsync, call_sync, EFFECT),
  STOP(fdatasync, call_sync, EFFECT),
  STOP(sync, call_sync, EFFECT),
  STOP(syncfs, call_sync, EFFECT),
  STOP(msync, call_msync, EFFECT),
  STOP(mmap, call_map, QUIET),
  STOP(fadvise64, call_fadvise, QUIET),
  STOP(madvise, call_madvise, QUIET),
  STOP(umask, call_umask, QUIET),
  STOP(fchmodat, call_chmod, QUIET),
  STOP(fchmodat2, call_chmod, QUIET),
  STOP(fchmod, call_chmod, QUIET),
  STOP(fchownat, call_chown, QUIET),
  STOP(fchown, call_chown, QUIET),
  STOP(utimensat, call_utimes, QUIET),
  STOP(setxattr, call_set_xattr, QUIET),
  STOP(lsetxattr, call_set_xattr, QUIET),
  STOP(fsetxattr, call_set_xattr, QUIET),

  /* These succeed, and do nothing. */
  ANSWER(sched_setparam, 0),
  ANSWER(sched_setattr, 0),
  ANSWER(sched_setscheduler, 0),
  ANSWER(sched_getscheduler, 0),

  /* Programs do without these, as on an older kernel or a simpler file system. */
  ANSWER(rseq, ENOSYS),
  ANSWER(clone3, ENOSYS),
  ANSWER(removexattr, EOPNOTSUPP),
  ANSWER(lremovexattr, EOPNOTSUPP),
  ANSWER(fremovexattr, EOPNOTSUPP),
  ANSWER(getxattr, EOPNOTSUPP),
  ANSWER(lgetxattr, EOPNOTSUPP),
  ANSWER(listxattr, EOPNOTSUPP),
  ANSWER(llistxattr, EOPNOTSUPP),
  ANSWER(name_to_handle_at, EOPNOTSUPP),
  ABSENT(io_uring_setup),
  ABSENT(openat2),
  ABSENT(futex_waitv),
  ABSENT(pidfd_getfd),
  ABSENT(io_pgetevents),
  ABSENT(fanotify_init),
  ABSENT(perf_event_open),
  ABSENT(userfaultfd),
  ABSENT(kcmp),

  /* We do not emulate this call. */
  REFUSE(vmsplice, ENOSYS),

  /* These would change real files or the machine. */
  REFUSE(open_by_handle_at, EPERM),
  REFUSE(mount, EPERM),
  REFUSE(umount2, EPERM),
  REFUSE(chroot, EPERM),
  REFUSE(pivot_root, EPERM),
  REFUSE(swapon, EPERM),
  REFUSE(acct, EPERM),
  REFUSE(unshare, EPERM),
  REFUSE(setns, EPERM),
  REFUSE(ptrace, EPERM),
  REFUSE(sethostname, EPERM),
  REFUSE(settimeofday, EPERM),
  REFUSE(clock_settime, EPERM),
  REFUSE(adjtimex, EPERM),
  REFUSE(clock_adjtime, EPERM),

  /* The objects of these calls belong to the machine, so they could connect a node to other nodes
   * and other runs. A server gets its own shared memory, and its other calls here are refused. */
  WARN(shmget),
  WARN(semget),
  WARN(msgget),
  WARN(mq_open),

  /* If one of these calls blocks, the watchdog ends the run and names the call. The same holds for
   * ioctl. */
  MAY_BLOCK(msgrcv),
  MAY_BLOCK(msgsnd),
  MAY_BLOCK(semop),
  MAY_BLOCK(semtimedop),
  MAY_BLOCK(mq_timedreceive),
  MAY_BLOCK(mq_timedsend),
  MAY_BLOCK(syslog),
  MAY_BLOCK(restart_syscall),
};

/* A call that is listed here stops only if one of its tests has the given outcome. */
static const struct condition {
  unsigned number;
  int argument;
  unsigned short test;
  uint32_t value;
  int outcome;
} conditions[] = {
  {SYS_close, 0, BPF_JGT, STDERR_FILENO, 0},    {SYS_close_range, 0, BPF_JGT, STDERR_FILENO, 0},
  {SYS_fcntl, 1, BPF_JEQ, F_GETLK, 1},          {SYS_fcntl, 1, BPF_JEQ, F_SETLKW, 1},
  {SYS_fcntl, 1, BPF_JEQ, F_OFD_GETLK, 1},      {SYS_fcntl, 1, BPF_JEQ, F_OFD_SETLKW, 1},
  {SYS_fcntl, 1, BPF_JEQ, F_SETOWN, 1},         {SYS_fcntl, 1, BPF_JEQ, F_SETOWN_EX, 1},
  {SYS_fcntl, 1, BPF_JEQ, F_GETOWN, 1},         {SYS_fcntl, 1, BPF_JEQ, F_GETOWN_EX, 1},
  {SYS_fcntl, 1, BPF_JEQ, F_SETLEASE, 1},       {SYS_fcntl, 1, BPF_JEQ, F_NOTIFY, 1},
  {SYS_getsockopt, 2, BPF_JEQ, SO_PEERCRED, 1}, {SYS_fadvise64, 3, BPF_JEQ, POSIX_FADV_DONTNEED, 1},
  {SYS_mmap, 3, BPF_JSET, MAP_SHARED, 1},       {SYS_prlimit64, 0, BPF_JEQ, 0, 0},
  {SYS_madvise, 2, BPF_JEQ, MADV_DONTNEED, 1},  {SYS_madvise, 2, BPF_JGE, MADV_PAGEOUT, 1},
};

static const struct call *find(long number)
{
  static const struct call unknown;
  return number >= 0 && number < NODE_CALLS ? &calls[number] : &unknown;
}

void calls_restart(void)
{
  timers_reset();
  signal_fds_reset();
  unix_reset();
  inodes_reset();
  fifos_reset();
  watches_reset();
  async_reset();
}

long call_try(struct thread *t)
{
  long (*const handler)(struct thread *) = find(t->number)->handler;
  if (handler != call_sleep && handler != call_clock && handler != call_machine &&
      handler != call_kill && handler != call_id)
    t->short_sleeps = 0;
  if (handler != nullptr)
    return handler(t);
  /* The program's own filter caused the stop. */
  return t->number >= FIRST_NEW_CALL ? decline(t) : -ENOSYS;
}

enum call_kind call_kind(long number)
{
  return find(number)->kind;
}

const char *call_name(long number)
{
  static char text[32];
  const char *name = find(processor_successor(number))->name;
  if (name != nullptr)
    return name;
  (void)snprintf(text, sizeof text, "number %ld", number);
  return text;
}

/* --- the filter --------------------------------------------------------- */

enum { GROUP = 16 }; /* the filter skips so many numbers at a time */

static struct sock_filter code[BPF_MAXINSNS];
static unsigned short length;

static void emit(unsigned short what, uint32_t value, int if_true, int if_false)
{
  code[length++] = (struct sock_filter){what, (uint8_t)if_true, (uint8_t)if_false, value};
}

static void emit_load(size_t offset)
{
  emit(BPF_LD | BPF_W | BPF_ABS, (uint32_t)offset, 0, 0);
}

/* Patches the jump at index `place`, so that it leads to the next instruction to be emitted if its
 * test has this outcome. */
static void land(int place, int outcome)
{
  const uint8_t distance = (uint8_t)(length - place - 1);
  if (outcome)
    code[place].jt = distance;
  else
    code[place].jf = distance;
}

/* Lets a call pass if a shortcut makes it. */
static void emit_direct_call(void)
{
  const size_t at = offsetof(struct seccomp_data, instruction_pointer);
  emit_load(at);
  emit(BPF_JMP | BPF_JEQ, (uint32_t)processor_direct_call(), 0, 3);
  emit_load(at + sizeof(uint32_t));
  emit(BPF_JMP | BPF_JEQ, (uint32_t)(processor_direct_call() >> 32), 0, 1);
  emit(BPF_RET, SECCOMP_RET_ALLOW, 0, 0);
}

static void emit_condition(const struct condition *c, uint32_t action)
{
  emit_load(offsetof(struct seccomp_data, args) + (size_t)c->argument * sizeof(uint64_t));
  emit(BPF_JMP | c->test, c->value, !c->outcome, c->outcome);
  emit(BPF_RET, action, 0, 0);
}

/* Returns whether a call stops a server whatever its arguments, though it may not stop other
 * programs. */
static bool stops_servers(const struct call *call)
{
  return call->handler == call_close || call->handler == call_getsockopt ||
         (call->handler != nullptr && call->action == 0);
}

static void emit_call(unsigned number)
{
  const struct call *call = find(processor_successor(number));
  const int always_stops = node.is_server && stops_servers(call);
  const uint32_t action = always_stops ? SECCOMP_RET_TRACE : call->action;
  const int start = length;
  bool has_conditions = false;
  if (action == 0 && number < FIRST_NEW_CALL)
    return;
  emit(BPF_JMP | BPF_JEQ, number, 0, 0);
  if (node.is_server && (number == SYS_read || number == SYS_epoll_pwait))
    emit_direct_call();
  if (node.is_server && number == SYS_fcntl)
    emit_condition(&(struct condition){SYS_fcntl, 1, BPF_JEQ, F_SETFL, 1}, action);
  for (const struct condition *c = conditions; c < conditions + COUNT(conditions); c++)
    if (c->number == number && !always_stops) {
      emit_condition(c, action);
      has_conditions = true;
    }
  emit(BPF_RET,
       has_conditions ? SECCOMP_RET_ALLOW
       : action != 0  ? action
                      : SECCOMP_RET_TRACE,
       0, 0);
  land(start, 0);
}

static void emit_filter(void)
{
  emit_load(offsetof(struct seccomp_data, arch));
  emit(BPF_JMP | BPF_JEQ, processor_architecture(), 1, 0);
  emit(BPF_RET, SECCOMP_RET_ERRNO | ENOSYS, 0, 0);
  emit_load(offsetof(struct seccomp_data, nr));
  for (unsigned first = 0; first < NODE_CALLS; first += GROUP) {
    const int start = length;
    emit(BPF_JMP | BPF_JGE, first + GROUP, 0, 0);
    for (unsigned number = first; number < first + GROUP; number++)
      emit_call(number);
    emit(BPF_RET, SECCOMP_RET_ALLOW, 0, 0);
    land(start, 1);
  }
  emit(BPF_RET, SECCOMP_RET_ERRNO | ENOSYS, 0, 0);
}

int calls_install_filter(void)
{
  length = 0;
  emit_filter();
  const struct sock_fprog program = {length, code};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
    return -1;
  /* Without the flag, Linux before 5.16 slows a filtered program down with mitigations. */
  return (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW,
                      &program);
}
