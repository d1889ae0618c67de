/* The engine that runs native programs in virtual time. The simulator starts it:
 *
 *   supervisor [--profile FILE] -- PROGRAM ARGUMENTS   forks a supervisor for each node
 *   supervisor [--profile FILE] -- --server WORDS      the same for servers: see main/orders.h
 *   supervisor --check                                 says why this system cannot run it
 *
 * At the end of its input the engine ends its supervisors and reaps them, so that time(1) counts
 * their work. No process outlives the simulator either way: the kernel kills the engine when the
 * simulator ends, each supervisor when the engine ends, and each program when its supervisor ends. */
#include "base/system.h"
#include "sim/supervisor/main/check.h"
#include "sim/supervisor/main/placement.h"
#include "sim/supervisor/main/turns.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

static int supervise(const char *from_name, const char *to_name, char **words, const char *profile)
{
  (void)signal(SIGPIPE, SIG_IGN);
  (void)signal(SIGCHLD, SIG_DFL);
  (void)prctl(PR_SET_CHILD_SUBREAPER, 1); /* so that we reap the orphans of the program */
  placement_follow(sched_getcpu());
  const int from = open(from_name, O_RDONLY | O_CLOEXEC), to = open(to_name, O_WRONLY | O_CLOEXEC);
  if (from < 0 || to < 0 || write(to, "", 1) != 1) {
    (void)fprintf(stderr, "its supervisor cannot open a pipe: %s\n", strerror(errno));
    return 1;
  }
  turns_serve(from, to, words, profile);
  return 0;
}

/* Ends the engine if a supervisor has crashed. Otherwise the simulator would wait for that
 * supervisor for ever. */
static void on_child(int signal_number)
{
  static const char text[] = "its supervisor crashed\n";
  const int before = errno;
  (void)signal_number;
  for (int status; waitpid(-1, &status, WNOHANG) > 0;)
    if (status != 0) {
      (void)!write(STDERR_FILENO, text, sizeof text - 1);
      _exit(1);
    }
  errno = before;
}

/* Prepares for end_supervisors: SIGTERM must end a supervisor, and our process group must contain
 * only our own processes. */
static void prepare_end(void)
{
  sigset_t term;
  (void)setpgid(0, 0);
  (void)signal(SIGTERM, SIG_DFL);
  (void)sigemptyset(&term);
  (void)sigaddset(&term, SIGTERM);
  (void)sigprocmask(SIG_UNBLOCK, &term, nullptr);
}

static void end_supervisors(void)
{
  (void)signal(SIGCHLD, SIG_DFL);
  (void)signal(SIGTERM, SIG_IGN);
  (void)prctl(PR_SET_CHILD_SUBREAPER, 1); /* for the programs of supervisors that end */
  (void)kill(-getpid(), SIGTERM);
  while (wait(nullptr) > 0 || errno == EINTR) {
  }
}

static int run_engine(char **words, const char *profile)
{
  const pid_t engine = getpid();
  const struct sigaction action = {.sa_handler = on_child, .sa_flags = SA_RESTART | SA_NOCLDSTOP};
  char from[200], to[200];
  if (strcmp(words[0], "--server") == 0 && check_servers() != 0)
    return 1;
  prepare_end();
  (void)sigaction(SIGCHLD, &action, nullptr);
  while (scanf("%199s %199s", from, to) == 2) {
    const pid_t pid = fork();
    if (pid < 0) {
      (void)fprintf(stderr, "its supervisor could not be started: %s\n", strerror(errno));
      return 1;
    }
    if (pid == 0) {
      system_end_with_parent();
      _exit(getppid() == engine ? supervise(from, to, words, profile) : 0);
    }
  }
  end_supervisors();
  return 0;
}

int main(int count, char **words)
{
  if (count == 2 && strcmp(words[1], "--check") == 0)
    return check_system();
  if (count > 2 && strcmp(words[1], "--") == 0)
    return run_engine(words + 2, nullptr);
  if (count > 4 && strcmp(words[1], "--profile") == 0 && strcmp(words[3], "--") == 0)
    return run_engine(words + 4, words[2]);
  (void)fputs("The simulator starts this program: see --virtual-time.\n", stderr);
  return 2;
}
