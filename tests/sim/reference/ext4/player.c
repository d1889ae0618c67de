/* Makes the calls of a sequence (sequences.lua) in the working folder, and tells their results.
 *
 *   player STEPS [DEVICE BYTES]   on a scratch ext4, whose loop device has no file data in its first BYTES
 *   player                        as a node; each message has some steps
 *
 * A step is a letter and numbers. Files are called 0 to 3, and so are the descriptors. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/loop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

enum { NAMES = 4, PAGE = 4096, MAX_BYTES = 9 << 20, ID_BITS = 077, SHUTDOWN_AT_ONCE = 2 };

#define EXT4_SHUTDOWN _IOR('X', 125, unsigned)

static const char *const names[NAMES] = {"0", "1", "2", "3"};
static int fds[NAMES] = {-1, -1, -1, -1}, folder;
static char bytes[MAX_BYTES];
static const char *device;
static long safe_bytes;

static long need(long result)
{
  if (result < 0) {
    perror("player");
    exit(2);
  }
  return result;
}

/* Prints runs of equal bytes. */
static void print_content(int fd)
{
  const long size = need(pread(fd, bytes, sizeof bytes, 0));
  for (long at = 0, end = 0; at < size; at = end) {
    while (end < size && bytes[end] == bytes[at])
      end++;
    printf("%c%ld", bytes[at] != 0 ? bytes[at] : '.', end - at);
  }
}

/* A file's id is in its mode, which it has from its creation on. */
static void print_files(void)
{
  for (int i = 0; i < NAMES; i++) {
    struct stat file;
    const int fd = open(names[i], O_RDONLY);
    if (fd < 0)
      continue;
    need(fstat(fd, &file));
    printf("%d=%d:", i, (int)(file.st_mode & ID_BITS));
    print_content(fd);
    putchar(';');
    close(fd);
  }
}

static void fill_disk(void)
{
  const int fd = (int)need(open("ballast", O_WRONLY | O_CREAT, 0600));
  need(syncfs(fd));
  (void)fallocate(fd, 0, 0, 1L << 30);
  while (fallocate(fd, 0, lseek(fd, 0, SEEK_END), PAGE) == 0)
    need(syncfs(fd));
  close(fd);
}

/* Writes past the end of a device fail. The journal lies before it. */
static void limit_device(long size)
{
  struct loop_info64 info;
  const int fd = (int)need(open(device, O_RDWR));
  need(ioctl(fd, LOOP_GET_STATUS64, &info));
  info.lo_sizelimit = (unsigned long)size;
  need(ioctl(fd, LOOP_SET_STATUS64, &info));
  close(fd);
}

/* The simulator does these for a node. */
static void disturb(char verb, const long *a)
{
  const unsigned at_once = SHUTDOWN_AT_ONCE, wait = SYNC_FILE_RANGE_WRITE_AND_WAIT;
  if (verb == 'F' && a[0])
    fill_disk();
  else if (verb == 'F')
    need(unlink("ballast") | syncfs(folder));
  else if (verb == 'E')
    limit_device(a[0] ? safe_bytes : 0);
  else if (verb == 'W')
    need(sync_file_range(fds[a[0]], a[1] * PAGE, PAGE, wait));
  else if (verb == 'J')
    need(fsync(folder));
  else if (verb == 'P')
    need(ioctl(folder, EXT4_SHUTDOWN, &at_once));
}

static long reopen(const long *a)
{
  static const int flags[] = {0, O_TRUNC, O_APPEND, O_DSYNC, O_SYNC};
  const int fd = open(names[a[1]], O_RDWR | O_CREAT | flags[a[2]], (mode_t)(0600 | a[3]));
  if (fd < 0)
    return -1;
  close(fds[a[0]]);
  fds[a[0]] = fd;
  return 0;
}

static long clear(void)
{
  for (int i = 0; i < NAMES; i++)
    (void)unlink(names[i]);
  (void)rmdir("folder");
  return syncfs(folder);
}

static long perform(char verb, const long *a)
{
  struct statfs facts;
  const int fd = fds[a[0]];
  switch (verb) {
  case 'o':
    return reopen(a);
  case 'w':
    memset(bytes, (int)('a' + a[3] % 26), (size_t)a[2]);
    return pwrite(fd, bytes, (size_t)a[2], a[1]);
  case 't':
    return ftruncate(fd, a[1]);
  case 'a':
    return fallocate(fd, a[3] ? FALLOC_FL_KEEP_SIZE : 0, a[1], a[2]);
  case 'h':
    return fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, a[1], a[2]);
  case 's':
    return a[1] ? fdatasync(fd) : fsync(fd);
  case 'y':
    return syncfs(fd);
  case 'd':
    return fsync(folder);
  case 'e':
    return posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
  case 'm':
    return rename(names[a[0]], names[a[1]]);
  case 'l':
    return link(names[a[0]], names[a[1]]);
  case 'u':
    return unlink(names[a[0]]);
  case 'k':
    return mkdir("folder", 0700);
  case 'v':
    return fstatfs(folder, &facts) == 0 ? (long)facts.f_bavail : -1;
  case 'r':
    print_content(fd);
    return 0;
  case 'x':
    print_files();
    return 0;
  default:
    return clear();
  }
}

static void play(char *steps)
{
  for (char *step = strtok(steps, " "); step != NULL; step = strtok(NULL, " ")) {
    long a[4] = {0};
    char *rest = step;
    for (int i = 0; i < 4 && (i == 0 || *rest == ','); i++)
      a[i] = strtol(rest + 1, &rest, 10);
    if (*step >= 'a') {
      const long result = perform(*step, a);
      printf("/%ld ", result < 0 ? -errno : result);
    } else if (device != NULL) {
      disturb(*step, a);
    }
  }
}

int main(int argc, char **argv)
{
  static char line[10000], steps[sizeof line], src[32], type[32];
  umask(0);
  folder = (int)need(open(".", O_RDONLY));
  if (argc > 1) {
    device = argc > 3 ? argv[2] : NULL;
    safe_bytes = argc > 3 ? strtol(argv[3], NULL, 10) : 0;
    play(argv[1]);
    return 0;
  }
  while (fgets(line, sizeof line, stdin) != NULL) {
    const char *found = strstr(line, "\"steps\":");
    if (sscanf(strstr(line, "\"src\":"), "\"src\":\"%31[^\"]", src) != 1 ||
        sscanf(strstr(line, "\"type\":"), "\"type\":\"%31[^\"]", type) != 1)
      return 2;
    printf("{\"src\":\"n0\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"results\":\"", src,
           type);
    if (found != NULL && sscanf(found, "\"steps\":\"%9999[^\"]", steps) == 1)
      play(steps);
    printf("\",\"in_reply_to\":%ld}}\n", strtol(strstr(line, "\"msg_id\":") + 9, NULL, 10));
    (void)fflush(stdout);
  }
  return 0;
}
