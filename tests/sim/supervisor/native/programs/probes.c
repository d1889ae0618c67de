/* Tries timers, signals, futexes and mutexes, each in a process of its own, and reports on stderr.
 * The report is the same in real and in virtual time, however busy the machine is. */
#include <aio.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { MS = 1000000 };

static const struct itimerspec often = {{0, 2 * MS}, {0, 2 * MS}}, soon = {{0, 0}, {0, 2 * MS}};

__attribute__((format(printf, 1, 2))) static void say(const char *format, ...)
{
  va_list args;
  va_start(args, format);
  (void)vfprintf(stderr, format, args);
  va_end(args);
  (void)fputc(' ', stderr);
}

static void say_result(long result)
{
  if (result < 0)
    say("(%s)", strerror(errno));
  else
    say("%ld", result);
}

static void nap(long ms)
{
  struct timespec rest = {0, ms * MS};
  while (nanosleep(&rest, &rest) != 0) {
  }
}

static pthread_t start(void *(*run)(void *), void *argument)
{
  pthread_t thread;
  (void)pthread_create(&thread, NULL, run, argument);
  return thread;
}

static long join(pthread_t thread)
{
  void *result = NULL;
  (void)pthread_join(thread, &result);
  return (long)result;
}

/* --- signals ------------------------------------------------------------ */

static siginfo_t caught;
static pid_t catcher;
static sem_t handled;

static void catch_signal(int number, siginfo_t *info, void *context)
{
  (void)number, (void)context;
  caught = *info;
  catcher = gettid();
  (void)sem_post(&handled);
}

static void handle(int number, int flags)
{
  const struct sigaction action = {.sa_sigaction = catch_signal, .sa_flags = SA_SIGINFO | flags};
  (void)sigaction(number, &action, NULL);
}

static void await_handler(void)
{
  while (sem_wait(&handled) != 0) {
  }
}

static sigset_t block(int number)
{
  sigset_t set;
  (void)sigemptyset(&set);
  (void)sigaddset(&set, number);
  (void)pthread_sigmask(SIG_BLOCK, &set, NULL);
  return set;
}

static void queued_signal(void)
{
  handle(SIGUSR1, 0);
  say_result(sigqueue(getpid(), SIGUSR1, (union sigval){7}));
  say("%d %d %d", caught.si_value.sival_int, caught.si_code, caught.si_pid == getpid());
  say("%d", pthread_sigqueue(pthread_self(), SIGUSR1, (union sigval){8}));
  say("%d %d", caught.si_value.sival_int, caught.si_errno);
  (void)raise(SIGUSR1);
  say("%d", caught.si_code);
}

static void signal_from_child(void)
{
  const sigset_t set = block(SIGUSR1), ends = block(SIGCHLD);
  siginfo_t info;
  const pid_t child = fork();
  if (child == 0)
    _exit(kill(getppid(), SIGUSR1) + 5);
  say_result(sigwaitinfo(&set, &info));
  say("%d %d", info.si_code, info.si_pid == child);
  say_result(sigwaitinfo(&ends, &info));
  say("%d %d %d", info.si_code, info.si_pid == child, info.si_status);
  say_result(sigtimedwait(&set, &info, &soon.it_value));
}

static void *kill_own_process(void *started)
{
  (void)sem_wait(started); /* pthread_create blocks the signals of its caller */
  (void)kill(getpid(), SIGUSR1);
  return NULL;
}

static void first_thread_takes_signal(void)
{
  handle(SIGUSR1, 0);
  sem_t started;
  (void)sem_init(&started, 0, 0);
  const pthread_t thread = start(kill_own_process, &started);
  (void)sem_post(&started);
  await_handler();
  (void)join(thread);
  say("%d", catcher == getpid());
}

static void *post_after_signals(void *semaphore)
{
  (void)block(SIGALRM);
  for (int i = 0; i < 3; i++)
    await_handler();
  (void)sem_post(semaphore);
  return NULL;
}

static void restarted_wait(void)
{
  const struct itimerval ticks = {{0, 2000}, {0, 2000}};
  sem_t late;
  (void)sem_init(&late, 0, 0);
  handle(SIGALRM, 0);
  (void)setitimer(ITIMER_REAL, &ticks, NULL);
  say_result(sem_wait(&late));
  say("%d", caught.si_code);
  handle(SIGALRM, SA_RESTART);
  const pthread_t thread = start(post_after_signals, &late);
  say_result(sem_wait(&late));
  (void)join(thread);
}

static void signal_fd(void)
{
  const sigset_t set = block(SIGRTMIN), ends = block(SIGCHLD);
  struct signalfd_siginfo got[3];
  struct epoll_event event = {.events = EPOLLIN};
  const int fd = signalfd(-1, &set, SFD_NONBLOCK), epoll = epoll_create1(0);
  (void)epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event);
  say_result(read(fd, got, sizeof got));
  say_result(epoll_wait(epoll, &event, 1, 0));
  for (int i = 1; i <= 2; i++)
    (void)sigqueue(getpid(), SIGRTMIN, (union sigval){i});
  say_result(epoll_wait(epoll, &event, 1, -1));
  say_result(read(fd, got, 1));
  say_result(read(fd, got, sizeof got));
  say("%d %d %d", got[0].ssi_int, got[1].ssi_int, (pid_t)got[1].ssi_pid == getpid());
  say_result(epoll_wait(epoll, &event, 1, 0));
  const int waiting = signalfd(-1, &ends, 0);
  if (fork() == 0) {
    nap(2);
    _exit(3);
  }
  say_result(read(waiting, got, sizeof got));
  say("%u %d", got[0].ssi_signo, got[0].ssi_status);
}

static void *sleep_long(void *unused)
{
  (void)sleep(100);
  return unused;
}

static void cancelled_thread(void)
{
  const pthread_t thread = start(sleep_long, NULL);
  nap(2);
  (void)pthread_cancel(thread);
  say("%d", join(thread) == (long)PTHREAD_CANCELED);
}

/* --- timers and clocks -------------------------------------------------- */

static timer_t start_timer(struct sigevent *event, const struct itimerspec *times)
{
  timer_t timer;
  say_result(timer_create(CLOCK_MONOTONIC, event, &timer));
  say_result(timer_settime(timer, 0, times, NULL));
  return timer;
}

static void post(union sigval semaphore)
{
  (void)sem_post(semaphore.sival_ptr);
}

static void timers_with_threads(void)
{
  static sem_t ticks[2];
  for (int i = 0; i < 2; i++) {
    struct sigevent event = {.sigev_notify = SIGEV_THREAD, .sigev_value.sival_ptr = &ticks[i]};
    event.sigev_notify_function = post;
    (void)sem_init(&ticks[i], 0, 0);
    (void)start_timer(&event, &often);
  }
  for (int i = 0; i < 6; i++)
    say_result(sem_wait(&ticks[i % 2]));
}

static void timer_with_value(void)
{
  handle(SIGRTMIN, 0);
  (void)start_timer(&(struct sigevent){.sigev_signo = SIGRTMIN, .sigev_value = {42}}, &soon);
  await_handler();
  say("%d %d", caught.si_value.sival_int, caught.si_code);
  handle(SIGALRM, 0);
  timer_t plain = start_timer(NULL, &soon);
  await_handler();
  say("%d", caught.si_signo);
  say_result(timer_delete(plain));
  say_result(timer_create(99, NULL, &plain));
  say_result(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = 99}, &plain));
}

static void timer_overrun(void)
{
  const sigset_t set = block(SIGRTMIN);
  siginfo_t info;
  timer_t timer = start_timer(&(struct sigevent){.sigev_signo = SIGRTMIN}, &often);
  nap(21);
  (void)sigwaitinfo(&set, &info);
  say("%d %d", info.si_overrun >= 9, timer_getoverrun(timer) == info.si_overrun);
}

static void timer_fd(void)
{
  struct epoll_event event = {.events = EPOLLIN};
  struct itimerspec left;
  uint64_t count = 0;
  const int first = timerfd_create(CLOCK_MONOTONIC, 0), fd = dup(first), epoll = epoll_create1(0);
  (void)close(first);
  say_result(timerfd_settime(fd, 0, &often, NULL));
  nap(7);
  say_result(read(fd, &count, sizeof count));
  say_result(timerfd_gettime(fd, &left));
  say("%d %ld", count >= 3, left.it_interval.tv_nsec);
  say_result(timerfd_settime(fd, 0, &(struct itimerspec){{0, 0}, {0, 1000 * MS}}, NULL));
  (void)epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event);
  say_result(epoll_wait(epoll, &event, 1, -1));
  (void)close(fd);
  say_result(epoll_wait(epoll, &event, 1, 5));
}

static void clocks(void)
{
  struct timespec before, after;
  clockid_t own;
  (void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &before);
  nap(100);
  (void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &after);
  say("%ld %d", before.tv_sec, after.tv_nsec - before.tv_nsec < 50 * MS);
  say("%d", pthread_getcpuclockid(pthread_self(), &own));
  say_result(clock_gettime(own, &after));
  say("%d", clock_getcpuclockid(getpid(), &own));
  say_result(clock_gettime(own, &after));
  say_result(clock_gettime(99, &after));
  say_result(clock_getres(99, &after));
  say_result(clock_gettime(CLOCK_TAI, &after));
  say("%d", after.tv_sec >= time(NULL) - 100);
  say_result(nanosleep(&(struct timespec){0, 1000 * MS}, NULL));
  say_result(nanosleep(&(struct timespec){-1, 0}, NULL));
  for (const clock_t first = clock(); clock() - first < CLOCKS_PER_SEC / 200;) {
  }
}

/* --- futexes and mutexes ------------------------------------------------ */

static long futex(void *address, int command, long value, long second, void *other, long third)
{
  return syscall(SYS_futex, address, command | FUTEX_PRIVATE_FLAG, value, second, other, third);
}

static void *wait_at(void *word)
{
  return (void *)futex(word, FUTEX_WAIT, 0, 0, NULL, 0);
}

static void futex_queues(void)
{
  static int first, second;
  pthread_t threads[4];
  for (int i = 0; i < 4; i++)
    threads[i] = start(wait_at, &first);
  for (long moved = 0; moved < 4; nap(1))
    moved += futex(&first, FUTEX_CMP_REQUEUE, 0, 4, &second, 0);
  say_result(futex(&first, FUTEX_WAKE, 9, 0, NULL, 0));
  say_result(futex(&second, FUTEX_WAKE, 1, 0, NULL, 0));
  say_result(futex(&second, FUTEX_WAKE, 2, 0, NULL, 0));
  say_result(futex(&first, FUTEX_WAKE_OP, 1, 9, &second, 5 << 12)); /* sets 5; wakes if it was 0 */
  say_result(second);
  for (int i = 0; i < 4; i++)
    say_result(join(threads[i]));
  say_result(futex(&first, FUTEX_CMP_REQUEUE, 0, 1, &second, 1));
  say_result(futex(&first, FUTEX_WAIT, 0, (long)&soon.it_value, NULL, 0));
  say_result(futex(&first, FUTEX_WAIT_BITSET, 0, 0, NULL, 0));
  say_result(futex((char *)&first + 1, FUTEX_WAIT, 1, 0, NULL, 0));
}

static void *map_shared(int fd)
{
  return mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | (fd < 0 ? MAP_ANONYMOUS : 0), fd, 0);
}

static void semaphore_at_two_addresses(void)
{
  const int fd = open("semaphore", O_RDWR | O_CREAT, 0600);
  say_result(ftruncate(fd, 4096));
  sem_t *semaphore = map_shared(fd);
  (void)sem_init(semaphore, 1, 0);
  if (fork() == 0) {
    nap(2);
    _exit(sem_post(map_shared(fd)));
  }
  say_result(sem_wait(semaphore));
}

static pthread_mutex_t *make_mutex(int protocol, int robustness)
{
  pthread_mutex_t *mutex = map_shared(-1);
  pthread_mutexattr_t traits;
  (void)pthread_mutexattr_init(&traits);
  (void)pthread_mutexattr_setprotocol(&traits, protocol);
  (void)pthread_mutexattr_setrobust(&traits, robustness);
  (void)pthread_mutexattr_setpshared(&traits, PTHREAD_PROCESS_SHARED);
  say("%d", pthread_mutex_init(mutex, &traits));
  return mutex;
}

static void *hold_alone(void *mutex)
{
  static atomic_int holders;
  const long error = pthread_mutex_lock(mutex), others = holders++;
  nap(2);
  holders--;
  return (void *)(error + others + pthread_mutex_unlock(mutex));
}

static void priority_inheritance(void)
{
  pthread_mutex_t *mutex = make_mutex(PTHREAD_PRIO_INHERIT, PTHREAD_MUTEX_STALLED);
  pthread_t threads[3];
  for (int i = 0; i < 3; i++)
    threads[i] = start(hold_alone, mutex);
  for (int i = 0; i < 3; i++)
    say_result(join(threads[i]));
}

static void *lock_and_end(void *mutex)
{
  (void)pthread_mutex_lock(mutex);
  (void)sem_post(&handled);
  nap(2);
  return NULL;
}

static void say_recovery(pthread_mutex_t *mutex)
{
  say("(%s)", strerror(pthread_mutex_lock(mutex)));
  (void)pthread_mutex_consistent(mutex);
  (void)pthread_mutex_unlock(mutex);
}

/* The owner is a thread that ends, or a process that exits or gets one of these signals. */
static void robust_mutexes(void)
{
  static const int signals[] = {0, SIGKILL, SIGTERM};
  for (int protocol = PTHREAD_PRIO_NONE; protocol <= PTHREAD_PRIO_INHERIT; protocol++) {
    pthread_mutex_t *mutex = make_mutex(protocol, PTHREAD_MUTEX_ROBUST);
    const pthread_t thread = start(lock_and_end, mutex);
    await_handler();
    say_recovery(mutex);
    (void)join(thread);
    for (int i = 0; i < 3; i++) {
      if (fork() == 0)
        _exit(pthread_mutex_lock(mutex) + raise(signals[i]));
      (void)wait(NULL);
      say_recovery(mutex);
    }
  }
}

static void asynchronous_write(void)
{
  char text[] = "abc";
  struct aiocb request = {.aio_buf = text, .aio_nbytes = 3};
  request.aio_fildes = open("written", O_CREAT | O_WRONLY, 0600);
  say_result(aio_write(&request));
  say_result(aio_suspend(&(const struct aiocb *){&request}, 1, NULL));
  say_result(aio_return(&request));
}

static void probe(const char *name, void (*run)(void))
{
  int status = 0;
  say("%s:", name);
  if (fork() == 0) {
    run();
    _exit(0);
  }
  (void)wait(&status);
  (void)fprintf(stderr, "status %d\n", status);
}

#define PROBE(name) probe(#name, name)

int main(void)
{
  (void)sem_init(&handled, 0, 0);
  PROBE(queued_signal);
  PROBE(signal_from_child);
  PROBE(first_thread_takes_signal);
  PROBE(restarted_wait);
  PROBE(signal_fd);
  PROBE(cancelled_thread);
  PROBE(timers_with_threads);
  PROBE(timer_with_value);
  PROBE(timer_overrun);
  PROBE(timer_fd);
  PROBE(clocks);
  PROBE(futex_queues);
  PROBE(semaphore_at_two_addresses);
  PROBE(priority_inheritance);
  PROBE(robust_mutexes);
  PROBE(asynchronous_write);
  return 0;
}
