#include "sim/supervisor/main/check.h"

#include "base/system.h"
#include "sim/supervisor/main/call_table.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum need { ALL_THERE, PTRACE, PERSONALITY, SECCOMP, COUNTER, MEMFD, MEMORY, PIDFD, PROC, FORK };

#define IN_DOCKER "in Docker, add --security-opt seccomp=unconfined"

static const char *const reasons[] = {
  [PTRACE] = "forbids ptrace; " IN_DOCKER ", and elsewhere set kernel.yama.ptrace_scope to 1 or 0",
  [PERSONALITY] = "forbids the call personality, which fixes addresses; " IN_DOCKER,
  [SECCOMP] = "has no seccomp filters; use a Linux kernel that is not emulated",
  [COUNTER] = "cannot trap the processor's clock; use a Linux kernel that is not emulated",
  [MEMFD] = "forbids executable files in memory (memfd_create); " IN_DOCKER,
  [MEMORY] = "forbids the call process_vm_readv; " IN_DOCKER,
  [PIDFD] = "forbids the call pidfd_getfd, or is older than Linux 5.6; " IN_DOCKER,
  [PROC] = "has no /proc for these processes; mount it",
  [FORK] = "cannot start another process; raise the limit with ulimit -u",
};

/* Runs in the child, and tries what a program needs. The child stops itself so that the parent can
 * do its checks. The result, which becomes the exit status, names what is missing. */
static enum need try_as_program(void)
{
  system_end_with_parent();
  if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0)
    return PTRACE;
  if (personality(ADDR_NO_RANDOMIZE) < 0)
    return PERSONALITY;
  const int fd = memfd_create("hearsay", 0);
  if (fd < 0)
    return MEMFD;
  // NOLINTNEXTLINE(clang-analyzer-security.MmapWriteExec): a program's shared pages are mapped so
  if (mmap(nullptr, 1, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_SHARED, fd, 0) == MAP_FAILED)
    return MEMFD;
  if (processor_trap_instructions() != 0)
    return COUNTER;
  (void)raise(SIGSTOP);
  return calls_install_filter() != 0 ? SECCOMP : ALL_THERE;
}

static enum need try_as_supervisor(pid_t pid)
{
  struct process process = {.pid = pid, .pidfd = tracee_open(pid)};
  const struct thread thread = {.tid = pid, .process = &process};
  char text[64];
  if (tracee_peek(&thread, (long)reasons, text, 1) != 0)
    return MEMORY;
  if (process.pidfd < 0 || tracee_copy_fd(&process, STDOUT_FILENO) < 0)
    return PIDFD;
  (void)snprintf(text, sizeof text, "/proc/%d/fd/%d", (int)pid, STDOUT_FILENO);
  if (access(text, F_OK) != 0)
    return PROC;
  if (ptrace(PTRACE_SETOPTIONS, pid, nullptr, (long)PTRACE_O_TRACESECCOMP) != 0)
    return SECCOMP;
  return ptrace(PTRACE_CONT, pid, nullptr, nullptr) != 0 ? PTRACE : ALL_THERE;
}

/* The filter stops the child once more, as it exits. */
static pid_t wait_for_end(pid_t pid, int *status)
{
  pid_t result;
  while ((result = waitpid(pid, status, 0)) == pid && *status >> 16 == PTRACE_EVENT_SECCOMP)
    (void)ptrace(PTRACE_CONT, pid, nullptr, nullptr);
  return result;
}

static enum need find_missing(void)
{
  const pid_t pid = fork();
  int status;
  if (pid == 0)
    _exit((int)try_as_program());
  if (pid < 0 || waitpid(pid, &status, 0) != pid)
    return FORK;
  if (WIFSTOPPED(status)) {
    const enum need missing = WSTOPSIG(status) == SIGSTOP ? try_as_supervisor(pid) : PTRACE;
    if (missing != ALL_THERE)
      (void)kill(pid, SIGKILL);
    if (wait_for_end(pid, &status) != pid || missing != ALL_THERE)
      return missing != ALL_THERE ? missing : PTRACE;
  }
  return WIFEXITED(status) && WEXITSTATUS(status) <= FORK ? (enum need)WEXITSTATUS(status) : PTRACE;
}

int check_system(void)
{
  (void)signal(SIGCHLD, SIG_DFL);
  const enum need missing = find_missing();
  if (missing != ALL_THERE)
    (void)printf("this system %s\n", reasons[missing]);
  else if (!processor_can_trap_counter())
    (void)puts("this kernel cannot trap the processor's counter, as Linux 6.12 and later can");
  return missing != ALL_THERE;
}

/* --- servers ------------------------------------------------------------ */

static const long socket_calls[] = {SYS_bind,    SYS_listen, SYS_connect,
                                    SYS_accept4, SYS_sendto, SYS_sendmsg};

/* The child and its tracer share this. */
struct probe {
  volatile int stops;
  volatile int missed; /* one more than the index of a call that did not stop */
};

/* Runs in the child. Makes each socket call on an invalid descriptor, and records the first call
 * that does not stop. */
static void make_socket_calls(struct probe *probe)
{
  system_end_with_parent();
  node.is_server = true;
  if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0 || raise(SIGSTOP) != 0 ||
      calls_install_filter() != 0)
    return;
  for (size_t i = 0; i < COUNT(socket_calls) && probe->missed == 0; i++) {
    const int before = probe->stops;
    probe->missed = (int)i + 1; /* the filter may kill us */
    (void)syscall(socket_calls[i], -1L, 0L, 0L, 0L, 0L, 0L);
    if (probe->stops != before)
      probe->missed = 0;
  }
}

static void count_stops(pid_t pid, struct probe *probe)
{
  int status;
  while (waitpid(pid, &status, 0) == pid && WIFSTOPPED(status)) {
    if (status >> 16 == PTRACE_EVENT_SECCOMP)
      probe->stops++;
    else
      (void)ptrace(PTRACE_SETOPTIONS, pid, nullptr, (long)PTRACE_O_TRACESECCOMP);
    (void)ptrace(PTRACE_CONT, pid, nullptr, nullptr);
  }
}

/* If the probe itself fails, so will the start of the node, with its own message. */
int check_servers(void)
{
  struct probe *probe =
    mmap(nullptr, sizeof *probe, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (probe == MAP_FAILED)
    return 0;
  const pid_t pid = fork();
  if (pid == 0) {
    make_socket_calls(probe);
    _exit(0);
  }
  if (pid > 0)
    count_stops(pid, probe);
  const int missed = probe->missed;
  (void)munmap(probe, sizeof *probe);
  if (missed != 0)
    (void)fprintf(stderr,
                  "a seccomp filter of this system takes the call %s before the supervisor; on "
                  "WSL2, set networkingMode=nat in .wslconfig, and " IN_DOCKER "\n",
                  call_name(socket_calls[missed - 1]));
  return missed != 0;
}
