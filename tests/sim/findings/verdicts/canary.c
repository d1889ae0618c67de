/* An echo node that exits as soon as it notices one symptom of a fault of its machine. Its argument
 * names the symptom, see canaries.lua. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { TICK_MS = 1, PERIOD_MS = 50, WRITES = 32, MIN_STALL_US = 16, MAX_SYNC_US = 1100 };

static const char *symptom;

static int is(const char *name)
{
  return strcmp(symptom, name) == 0;
}

static void notice(const char *name, int has_happened)
{
  if (!is(name) || !has_happened)
    return;
  (void)fprintf(stderr, "the canary has died: %s\n", name);
  exit(1);
}

/* A program may exit after an error or damage of its disk, so this breaks a fact. */
static void testify(const char *name, int has_happened)
{
  if (is(name) && has_happened)
    (void)fprintf(stderr, "hearsay: always the canary has died = false\n");
}

static void check_content(int file)
{
  char byte;
  testify("shortened", pread(file, &byte, 1, 0) == 0);
  while (read(file, &byte, 1) == 1) {
    testify("flipped", byte != 'x');
    notice("zeros", byte == 0);
  }
}

static void use_disk(int file)
{
  if (is("no-space") && lseek(file, 4096, SEEK_END) < 0) /* so that it needs a block */
    exit(2);
  const int has_failed = write(file, "x", 1) != 1 || fsync(file) != 0;
  testify("io-error", has_failed && errno == EIO);
  testify("no-space", has_failed && errno == ENOSPC);
}

static long long now_us(clockid_t clock)
{
  struct timespec t;
  clock_gettime(clock, &t);
  return t.tv_sec * 1000000LL + t.tv_nsec / 1000;
}

/* The file is durable from the first start on, and its one byte is not. */
static int open_file(void)
{
  char byte;
  int file = open("mark", O_RDWR);
  notice("restarted", file >= 0);
  notice("interrupted", file >= 0);
  if (file >= 0) {
    notice("unsynced", pread(file, &byte, 1, 0) != 1);
    check_content(file);
    return file;
  }
  file = open("mark", O_RDWR | O_CREAT, 0600);
  if (file < 0 || fsync(file) != 0 || write(file, "x", 1) != 1)
    exit(2);
  return file;
}

static void answer(const char *line)
{
  char src[32], dest[32], type[32], echo[64] = "";
  const char *given = strstr(line, "\"echo\":\"");
  if (sscanf(strstr(line, "\"src\":"), "\"src\":\"%31[^\"]", src) != 1 ||
      sscanf(strstr(line, "\"dest\":"), "\"dest\":\"%31[^\"]", dest) != 1 ||
      sscanf(strstr(line, "\"type\":"), "\"type\":\"%31[^\"]", type) != 1 ||
      (given != NULL && sscanf(given, "\"echo\":\"%63[^\"]", echo) != 1))
    exit(2);
  printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",", dest, src, type);
  if (given != NULL)
    printf("\"echo\":\"%s\",", echo);
  printf("\"in_reply_to\":%ld}}\n", strtol(strstr(line, "\"msg_id\":") + 9, NULL, 10));
  (void)fflush(stdout);
}

/* Answers all whole lines that have come. */
static void serve(void)
{
  static char input[1 << 16];
  static size_t length;
  const ssize_t count = read(STDIN_FILENO, input + length, sizeof input - length);
  if (count <= 0)
    exit(2);
  length += (size_t)count;
  for (char *end; (end = memchr(input, '\n', length)) != NULL;) {
    *end = '\0';
    answer(input);
    length -= (size_t)(end + 1 - input);
    memmove(input, end + 1, length);
  }
}

/* Gives stalls many calls to strike, and times each, since one may be very short. */
static void look_for_stalls(int file)
{
  for (int i = 0; i < WRITES; i++) {
    const long long before_us = now_us(CLOCK_MONOTONIC);
    if (write(file, "x", 1) != 1)
      exit(2);
    notice("stalled", now_us(CLOCK_MONOTONIC) - before_us >= MIN_STALL_US);
  }
}

int main(int argc, char **argv)
{
  symptom = argv[argc - 1];
  const int file = open_file(), wait_ms = is("paused") ? TICK_MS : PERIOD_MS;
  const long long offset_us = now_us(CLOCK_REALTIME) - now_us(CLOCK_MONOTONIC);
  struct pollfd in = {.fd = STDIN_FILENO, .events = POLLIN};
  for (;;) {
    const long long before_us = now_us(CLOCK_MONOTONIC);
    const int has_input = poll(&in, 1, wait_ms) > 0;
    const long long woken_us = now_us(CLOCK_MONOTONIC);
    notice("paused", woken_us - before_us > 2000);
    notice("skewed", llabs(now_us(CLOCK_REALTIME) - woken_us - offset_us) > 1000);
    if (has_input)
      serve();
    if (is("interrupted") || is("zeros") || is("io-error") || is("no-space"))
      use_disk(file);
    const long long served_us = now_us(CLOCK_MONOTONIC);
    if (is("slow-sync") && fsync(file) != 0)
      exit(2);
    const long long busy_us = now_us(CLOCK_MONOTONIC) - woken_us;
    notice("slow-sync", woken_us + busy_us - served_us > MAX_SYNC_US);
    notice("stalled", busy_us > 1000);
    if (is("stalled"))
      look_for_stalls(file);
  }
}
