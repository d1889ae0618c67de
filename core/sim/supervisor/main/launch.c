#include "sim/supervisor/main/launch.h"

#include "base/system.h"
#include "node/statement.h"
#include "sim/supervisor/main/call_table.h"
#include "sim/supervisor/scheduler/threads.h"
#include "sim/supervisor/tracee/tracee.h"
#include "sim/supervisor/tracee/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/personality.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define OPTIONS \
  (PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | \
   PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL)

/* Returns whether a variable tends to differ between a user's terminals, or between two commands in
 * one terminal. Such variables would shift the program's addresses. */
static bool is_fleeting(const char *variable)
{
  static const char *const starts[] = {
    "_=",        "OLDPWD=", "SHLVL=",      "COLUMNS=", "LINES=",     "TERM",       "COLORTERM=",
    "NO_COLOR=", "SSH_",    "TMUX",        "STY=",     "WINDOW",     "MAKEFLAGS=", "MAKELEVEL=",
    "MFLAGS=",   "MAKE_",   "XDG_SESSION", "DBUS_",    "GNOME_TERM", "KONSOLE_",   "VSCODE_"};
  for (size_t i = 0; i < COUNT(starts); i++)
    if (strncmp(variable, starts[i], strlen(starts[i])) == 0)
      return true;
  return false;
}

static int compare_strings(const void *left, const void *right)
{
  return strcmp(*(char *const *)left, *(char *const *)right);
}

static void settle_environment(void)
{
  size_t count = 0;
  (void)setenv(STATEMENT_VARIABLE, "1", 0);
  for (char **variable = environ; *variable != nullptr; variable++)
    if (!is_fleeting(*variable))
      environ[count++] = *variable;
  environ[count] = nullptr;
  qsort(environ, count, sizeof *environ, compare_strings);
}

/* Sets a soft limit, as far as the hard one allows. */
static void set_limit(int resource, rlim_t value)
{
  struct rlimit limit;
  if (getrlimit((unsigned)resource, &limit) != 0)
    return;
  limit.rlim_cur = value < limit.rlim_max ? value : limit.rlim_max;
  (void)setrlimit((unsigned)resource, &limit);
}

/* Runs in the child. Sets up the same initial state every time, and executes the program. */
[[noreturn]] static void become(char **words, char **environment, const int streams[3],
                                pid_t supervisor)
{
  sigset_t none;
  system_end_with_parent();
  for (int fd = 0; fd < 3; fd++)
    if (getppid() != supervisor || dup2(streams[fd], fd) < 0)
      _exit(126);
  tracee_close_from(3);
  for (int number = 1; number < NSIG; number++)
    (void)signal(number, SIG_DFL);
  (void)sigemptyset(&none);
  (void)sigprocmask(SIG_SETMASK, &none, nullptr);
  set_limit(RLIMIT_CORE, 0); /* a core dump would be a real file */
  set_limit(RLIMIT_STACK, 8 << 20);
  set_limit(RLIMIT_NOFILE, 1024);
  set_limit(RLIMIT_FSIZE, RLIM_INFINITY);
  environ = environment;
  settle_environment();
  if (personality(ADDR_NO_RANDOMIZE) < 0 || ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0)
    _exit(126);
  (void)raise(SIGSTOP);
  if (calls_install_filter() != 0)
    _exit(126);
  execvp(words[0], words);
  (void)dprintf(STDERR_FILENO, "%s could not be started: %s\n", words[0], strerror(errno));
  _exit(127);
}

/* Makes the pipes of stdin, stdout and stderr, and fills in the program's ends. Nothing flows
 * through the last two: we take the output from the program's memory. */
static void make_streams(int streams[3])
{
  int *const ours[3] = {&node.input_fd, &node.output_fds[0], &node.output_fds[1]};
  set_limit(RLIMIT_NOFILE, RLIM_INFINITY); /* we hold a descriptor for each file of the node */
  for (int i = 0; i < 3; i++) {
    int ends[2];
    struct stat file;
    if (*ours[i] > 0)
      (void)close(*ours[i]);
    *ours[i] = -1;
    if (system_pipe(ends, 0, i == 0 ? O_NONBLOCK : 0) != 0 || fstat(ends[0], &file) != 0)
      node_fail(ENDING_NOT_STARTED, "could not be started: %s", strerror(errno));
    *ours[i] = ends[i == 0];
    streams[i] = ends[i != 0];
    *(i == 0 ? &node.input_inode : &node.output_inodes[i - 1]) = file.st_ino;
  }
}

static void close_streams(const int streams[3])
{
  for (int i = 0; i < 3; i++)
    (void)close(streams[i]);
}

static struct process *launch(char **words, char **environment, const int streams[3])
{
  const pid_t supervisor = getpid();
  int status = 0;
  const pid_t pid = fork();
  if (pid == 0)
    become(words, environment, streams, supervisor);
  if (pid < 0)
    node_fail(ENDING_NOT_STARTED, "could not be started: %s", strerror(errno));
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  if (!WIFSTOPPED(status))
    node_fail(ENDING_ENGINE, "could not be traced: this system forbids ptrace or personality");
  struct process *p = threads_add_root(pid);
  if (ptrace(PTRACE_SETOPTIONS, pid, nullptr, (long)OPTIONS) != 0)
    node_fail(ENDING_ENGINE, "could not be traced: %s", strerror(errno));
  watchdog_start(call_name);
  return p;
}

void launch_program(char **words)
{
  int streams[3];
  make_streams(streams);
  (void)launch(words, environ, streams);
  close_streams(streams);
}

static int server_streams[3]; /* they stay open, for a program that starts again */

struct process *launch_command(const struct launch *how, int command)
{
  static char shell[] = "/bin/sh", flag[] = "-c";
  const int streams[3] = {server_streams[0], server_streams[how->has_stdout ? 1 : 2],
                          server_streams[2]};
  struct process *p =
    launch((char *[]){shell, flag, how->commands[command], nullptr}, how->environment, streams);
  char *copy = node_need(strdup(how->folder));
  free(p->folder);
  p->folder = copy;
  p->command = command;
  return p;
}

void launch_server(const struct launch *how)
{
  if (server_streams[2] > 0)
    close_streams(server_streams);
  server_streams[2] = 0;
  make_streams(server_streams);
  for (int command = 0; how->commands[command] != nullptr; command++)
    (void)launch_command(how, command);
}
