/* spin HOW: a thread computes without a system call while another one sleeps. Then it tells how much
 * time has passed, and becomes the program in its other arguments. Build it with -O0. */
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static volatile int is_done;
static volatile long count;

static void *finish(void *is_late)
{
  (void)usleep(10000);
  is_done = is_late == NULL;
  (void)pause();
  return NULL;
}

static long now_us(void)
{
  struct timespec now;
  (void)clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

/* The registers repeat, and only memory changes. On arm64 the store is exclusive, and a single step
 * would make it fail. The loop must outlast two ticks of the watchdog, and take less than its 4 s.
 * A locked increment takes a similar time on all x86 processors, which a plain one does not. */
static void count_in_memory(void)
{
#ifdef __aarch64__
  __asm__ volatile("1:ldxr x9, %0; add x9, x9, 1; stxr w10, x9, %0; cmp x9, %1; mov x9, 0; b.ne 1b"
                   : "+Q"(count)
                   : "r"(100000000L)
                   : "x9", "x10", "cc");
#else
  __asm__ volatile("1:lock incq %0; cmpq $200000000, %0; jne 1b" : "+m"(count) : : "cc");
#endif
}

int main(int word_count, char **words)
{
  pthread_t other;
  if (word_count < 3)
    return 2;
  (void)pthread_create(&other, NULL, finish, strcmp(words[1], "for_ever") == 0 ? &other : NULL);
  const long start = now_us();
  if (strcmp(words[1], "count") == 0)
    count_in_memory();
  else if (strcmp(words[1], "tries") == 0)
    while (!is_done)
      count++;
  else
    for (int i = 0; !is_done; i = (i + 1) % 7) {
    }
  (void)fprintf(stderr, "%ld\n", now_us() - start);
  if (strcmp(words[1], "tries") == 0)
    (void)fprintf(stderr, "%ld tries\n", count);
  return execvp(words[2], words + 2);
}
