/* Requests over NATS, to a node that ./live runs and to a responder that uses only the library:
 *
 *   nats URL SUBJECT BODY SERVER_PID NODE_PID..
 *
 * Both answer in turns. Prints a line of JSON for each, the node first: the median of the time that
 * a request takes, when there is one at a time, and how many a second are answered when there are
 * 16. For both cases it also has the CPU time of a request, in the server and in the processes that
 * answer. */
#include "base/system.h"

#include <nats/nats.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PIDS_MAX = 8 };
enum { ROUNDS = 5, REQUESTS = 1000, ASKERS = 16, RATE_US = 500 * 1000, TIMEOUT_MS = 5000 };

#define PLAIN_SUBJECT "hearsay-bench-plain"

struct asker {
  const char *url, *subject, *body;
  int64_t until_us;
  int count;
};

struct target {
  const char *subject;
  int64_t took_us[ROUNDS * REQUESTS];
  int taken;
  int answered;         /* in all of RATE_US */
  pid_t pids[PIDS_MAX]; /* the server and the processes that answer, ended by 0 */
  int64_t single_cpu_us, crowd_cpu_us;
};

static void check(natsStatus s, const char *what)
{
  if (s == NATS_OK)
    return;
  fprintf(stderr, "%s: %s\n", what, natsStatus_GetText(s));
  exit(1);
}

/* The library waits for a millisecond whether there is more to send, unless it is told not to. */
static natsConnection *connect_to(const char *url)
{
  natsConnection *nats;
  natsOptions *options;
  check(natsOptions_Create(&options), url);
  check(natsOptions_SetURL(options, url), url);
  check(natsOptions_SetSendAsap(options, true), url);
  check(natsConnection_Connect(&nats, options), url);
  natsOptions_Destroy(options);
  return nats;
}

static void reply(natsConnection *nats, natsSubscription *subscription, natsMsg *message, void *ctx)
{
  (void)subscription;
  (void)ctx;
  (void)natsConnection_Publish(nats, natsMsg_GetReply(message), natsMsg_GetData(message),
                               natsMsg_GetDataLength(message));
  natsMsg_Destroy(message);
}

/* In a process of its own, until it is killed. */
static void respond(const char *url)
{
  natsSubscription *subscription;
  natsConnection *nats = connect_to(url);
  check(natsConnection_Subscribe(&subscription, nats, PLAIN_SUBJECT, reply, NULL), url);
  for (;;)
    pause();
}

static natsStatus ask(natsConnection *nats, const char *subject, const char *body)
{
  natsMsg *answer = NULL;
  natsStatus s = natsConnection_RequestString(&answer, nats, subject, body, TIMEOUT_MS);
  natsMsg_Destroy(answer);
  return s;
}

static void *keep_asking(void *ctx)
{
  struct asker *a = ctx;
  natsConnection *nats = connect_to(a->url);
  while (system_clock_us(CLOCK_MONOTONIC) < a->until_us) {
    check(ask(nats, a->subject, a->body), a->subject);
    a->count++;
  }
  natsConnection_Destroy(nats);
  return NULL;
}

static void measure_rate(struct target *t, const char *url, const char *body)
{
  pthread_t threads[ASKERS];
  struct asker askers[ASKERS];
  int64_t until_us = system_clock_us(CLOCK_MONOTONIC) + RATE_US;
  for (int i = 0; i < ASKERS; i++) {
    askers[i] = (struct asker){url, t->subject, body, until_us, 0};
    if (pthread_create(&threads[i], NULL, keep_asking, &askers[i]) != 0)
      exit(1);
  }
  for (int i = 0; i < ASKERS; i++) {
    (void)pthread_join(threads[i], NULL);
    t->answered += askers[i].count;
  }
}

static bool find_cpu_clock([[maybe_unused]] pid_t pid, [[maybe_unused]] clockid_t *clock)
{
#ifdef __APPLE__
  return false; /* macOS has no clock for another process */
#else
  return clock_getcpuclockid(pid, clock) == 0;
#endif
}

static int64_t cpu_us(const struct target *t)
{
  int64_t sum_us = 0;
  for (const pid_t *pid = t->pids; *pid != 0; pid++) {
    clockid_t clock = {};
    if (!find_cpu_clock(*pid, &clock))
      check(NATS_SYS_ERROR, "the CPU time of a process");
    sum_us += system_clock_us(clock);
  }
  return sum_us;
}

static int compare(const void *a, const void *b)
{
  int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
  return (x > y) - (x < y);
}

int main(int argc, char **argv)
{
  static struct target targets[2];
  if (argc < 6 || argc - 4 >= PIDS_MAX)
    return 2;
  pid_t responder = fork();
  if (responder == 0)
    respond(argv[1]);
  natsConnection *nats = connect_to(argv[1]);
  targets[0].subject = argv[2];
  targets[1].subject = PLAIN_SUBJECT;
  for (int i = 4; i < argc; i++)
    targets[0].pids[i - 4] = (pid_t)strtol(argv[i], nullptr, 10);
  targets[1].pids[0] = targets[0].pids[0];
  targets[1].pids[1] = responder;
  while (ask(nats, PLAIN_SUBJECT, argv[3]) != NATS_OK) /* until it listens */
    nats_Sleep(10);
  for (int round = 0; round < ROUNDS; round++) {
    for (struct target *t = targets; t < targets + 2; t++) {
      const int64_t first_cpu_us = cpu_us(t);
      for (int i = 0; i < REQUESTS; i++) {
        int64_t begin_us = system_clock_us(CLOCK_MONOTONIC);
        check(ask(nats, t->subject, argv[3]), t->subject);
        t->took_us[t->taken++] = system_clock_us(CLOCK_MONOTONIC) - begin_us;
      }
      const int64_t second_cpu_us = cpu_us(t);
      measure_rate(t, argv[1], argv[3]);
      t->single_cpu_us += second_cpu_us - first_cpu_us;
      t->crowd_cpu_us += cpu_us(t) - second_cpu_us;
    }
  }
  for (struct target *t = targets; t < targets + 2; t++) {
    qsort(t->took_us, (size_t)t->taken, sizeof *t->took_us, compare);
    printf("{\"median_us\":%d,\"rate\":%.0f,\"single_cpu_us\":%.1f,\"crowd_cpu_us\":%.1f}\n",
           (int)t->took_us[t->taken / 2], t->answered * 1e6 / (double)RATE_US / (double)ROUNDS,
           (double)t->single_cpu_us / t->taken, (double)t->crowd_cpu_us / t->answered);
  }
  (void)kill(responder, SIGKILL);
  natsConnection_Destroy(nats);
  return 0;
}
