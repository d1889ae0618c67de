#include "sim/members/process.h"

#include "base/system.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
  READ_BYTES = 64 << 10,
  LAST_MOMENTS = 100, /* checks for its exit, after its output has ended */
  MOMENT_NS = 1000 * 1000
};

static void close_fd(int *fd)
{
  if (*fd >= 0)
    (void)close(*fd);
  *fd = -1;
}

/* Executes the program in the child, or writes errno to `fault`. The child gets its own process
 * group, so ^C reaches only the simulator. */
static void become(char *const *words, const int in[2], const int out[2], const int err[2],
                   const int fault[2], pid_t parent)
{
  (void)setpgid(0, 0);
  system_end_with_parent();
  if (getppid() != parent)
    _exit(127);
  (void)signal(SIGPIPE, SIG_DFL);
  if (dup2(in[0], STDIN_FILENO) < 0 || dup2(out[1], STDOUT_FILENO) < 0 ||
      dup2(err[1], STDERR_FILENO) < 0)
    _exit(127);
  execvp(words[0], words);
  const int why = errno;
  (void)!write(fault[1], &why, sizeof why);
  _exit(127);
}

/* Waits for the child's exec, which closes the pipe. Returns 0, or the child's errno. */
static int wait_for_program(int fault)
{
  int why = 0;
  ssize_t n;
  do
    n = read(fault, &why, sizeof why);
  while (n < 0 && errno == EINTR);
  return n == (ssize_t)sizeof why ? why : 0;
}

int process_start(struct process *p, char *const *words, struct error *e)
{
  *p = (struct process){.in = -1, .from = {-1, -1}};
  int in[2] = {-1, -1}, out[2] = {-1, -1}, err[2] = {-1, -1}, fault[2] = {-1, -1};
  pid_t parent = getpid(), pid = -1;
  (void)signal(SIGPIPE, SIG_IGN);
  if (system_pipe(fault, 0, 0) == 0 && system_pipe(in, 0, O_NONBLOCK) == 0 &&
      system_pipe(out, O_NONBLOCK, 0) == 0 && system_pipe(err, O_NONBLOCK, 0) == 0)
    pid = fork();
  if (pid == 0)
    become(words, in, out, err, fault, parent);
  int reason = errno;
  close_fd(&fault[1]);
  if (pid > 0)
    reason = wait_for_program(fault[0]);
  close_fd(&fault[0]);
  close_fd(&in[0]);
  close_fd(&out[1]);
  close_fd(&err[1]);
  p->in = in[1];
  p->from[PROCESS_OUT] = out[0];
  p->from[PROCESS_ERR] = err[0];
  for (int i = 0; i < PROCESS_STREAMS; i++)
    lines_init(&p->lines[i], PROCESS_LINE_BYTES);
  if (pid > 0) {
    (void)setpgid(pid, pid); /* the child does this too, since either may run first */
    p->pid = pid;
    if (reason == 0)
      return 0;
  }
  process_kill(p);
  return error_set(e, "%s could not be started: %s%s", words[0], strerror(reason),
                   reason == EACCES   ? "; chmod +x makes a file executable"
                   : reason == EMFILE ? "; raise the limit with ulimit -n"
                                      : "");
}

void process_kill(struct process *p)
{
  if (p->pid > 0) {
    (void)kill(-p->pid, SIGKILL); /* its children too */
    (void)kill(p->pid, SIGKILL);
    while (waitpid(p->pid, nullptr, 0) < 0 && errno == EINTR) {
    }
  }
  p->pid = 0;
  close_fd(&p->in);
  for (int i = 0; i < PROCESS_STREAMS; i++) {
    close_fd(&p->from[i]);
    lines_free(&p->lines[i]);
  }
  bytes_free(&p->input);
  p->written = 0;
}

void process_finish(struct process *p)
{
  enum { PATIENCE_US = 10 * 1000 * 1000 };
  const int64_t end_us = system_clock_us(CLOCK_MONOTONIC) + PATIENCE_US;
  close_fd(&p->in);
  for (int64_t left_us = PATIENCE_US; left_us > 0 && p->from[PROCESS_ERR] >= 0;
       left_us = end_us - system_clock_us(CLOCK_MONOTONIC)) {
    (void)system_poll(&(struct pollfd){.fd = p->from[PROCESS_ERR], .events = POLLIN}, 1, left_us);
    if (process_read(p, PROCESS_ERR) == PROCESS_NO_MEMORY)
      break;
  }
  process_kill(p);
}

void process_pause(struct process *p, int is_paused)
{
  if (p->pid > 0)
    (void)kill(-p->pid, is_paused ? SIGSTOP : SIGCONT);
}

void process_hold(struct process *p)
{
  if (p->pid > 0)
    (void)kill(p->pid, SIGSTOP);
}

int process_feed(struct process *p, struct slice line)
{
  if (bytes_reserve(&p->input, line.length + 1) != 0)
    return -1; /* never add half a line */
  (void)bytes_append_slice(&p->input, line);
  return bytes_append_byte(&p->input, '\n');
}

int process_flush(struct process *p)
{
  size_t n;
  if (process_backlog(p) == 0 || p->in < 0)
    return 0;
  int error =
    system_write(p->in, (struct slice){p->input.data + p->written, process_backlog(p)}, &n);
  p->written += n;
  p->taken += n;
  if (error != 0 && error != EAGAIN) {
    close_fd(&p->in);
    return -1;
  }
  /* Drops the written part once it is the larger one, which takes amortised linear time. */
  if (p->written > p->input.length / 2) {
    bytes_consume(&p->input, p->written);
    p->written = 0;
  }
  return 0;
}

size_t process_unread(const struct process *p)
{
  int in_pipe = 0;
  if (p->in < 0 || ioctl(p->in, FIONREAD, &in_pipe) != 0)
    in_pipe = 0;
  return process_backlog(p) + (size_t)in_pipe;
}

/* poll ignores descriptors that are -1. */
void process_list(const struct process *p, struct pollfd *fds)
{
  for (int i = 0; i < PROCESS_STREAMS; i++)
    fds[i] = (struct pollfd){.fd = p->from[i], .events = POLLIN};
  fds[PROCESS_STREAMS] =
    (struct pollfd){.fd = process_backlog(p) > 0 ? p->in : -1, .events = POLLOUT};
}

int process_read(struct process *p, enum process_stream stream)
{
  size_t room;
  if (p->from[stream] < 0)
    return -1;
  char *into = lines_room(&p->lines[stream], READ_BYTES, &room);
  if (into == nullptr)
    return PROCESS_NO_MEMORY;
  ssize_t n = read(p->from[stream], into, room);
  if (n > 0) {
    lines_added(&p->lines[stream], (size_t)n);
    return 1;
  }
  if (n < 0 && (errno == EAGAIN || errno == EINTR))
    return 0;
  close_fd(&p->from[stream]);
  return -1;
}

enum lines_result process_next(struct process *p, enum process_stream stream, struct slice *line)
{
  enum lines_result result = lines_next(&p->lines[stream], line);
  return result == LINES_MORE && p->from[stream] < 0 ? lines_last(&p->lines[stream], line) : result;
}

/* Whether the child has exited. Does not reap it, so its process group id stays valid. */
static int is_gone(const struct process *p)
{
  siginfo_t info = {.si_pid = 0};
  return waitid(P_PID, (id_t)p->pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0;
}

/* The kernel closes a child's output shortly before it reports the exit. */
int process_ended(struct process *p, struct error *how)
{
  const struct timespec moment = {.tv_nsec = MOMENT_NS};
  int status;
  if (p->pid == 0)
    return -1;
  for (int i = 0; i < LAST_MOMENTS && !is_gone(p); i++)
    (void)nanosleep(&moment, nullptr);
  if (!is_gone(p))
    return -1;
  (void)kill(-p->pid, SIGKILL); /* its children too */
  if (waitpid(p->pid, &status, 0) != p->pid)
    return -1;
  p->pid = 0;
  p->is_clean_exit = WIFEXITED(status) && WEXITSTATUS(status) == 0;
  if (WIFSIGNALED(status))
    error_set(how, "was killed by signal %d (%s)", WTERMSIG(status), strsignal(WTERMSIG(status)));
  else
    error_set(how, "exited with status %d", WEXITSTATUS(status));
  return 0;
}
