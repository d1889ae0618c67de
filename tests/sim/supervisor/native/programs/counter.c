/* Unique ids from a counter on disk, natively and in WebAssembly. The argument names the way in which
 * it stores the counter; those that end with "-unsynced" omit one sync. */
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#ifndef __wasi__
#include <sys/mman.h>
#include <sys/wait.h>
#endif

enum { BLOCK = 4096, SIZE = 32 * BLOCK };

static const char *way;
static char path[64];
static int fd;
static long count, *mapped;

static int has(const char *word)
{
  return strstr(way, word) != NULL;
}

static void load(const char *id)
{
  struct stat file;
  (void)snprintf(path, sizeof path, has("log") ? "%s.log" : "%s.count", id);
  if (stat(path, &file) == 0 && file.st_size > 0 && !has("forget")) {
    fd = open(path, O_RDONLY);
    (void)!pread(fd, &count, sizeof count, file.st_size - (off_t)sizeof count);
    (void)close(fd);
  }
  fd = open(path, O_CREAT | O_RDWR | (has("append") ? O_APPEND : 0) | (has("dsync") ? O_DSYNC : 0),
            0644);
#ifndef __wasi__
  if (has("pages")) { /* the counter is in the last of many pages */
    static const char zeroes[BLOCK];
    const int is_new = lseek(fd, 0, SEEK_END) < SIZE;
    for (int i = 0; is_new && i < SIZE / BLOCK; i++)
      (void)!write(fd, zeroes, BLOCK);
    (void)fsync(fd);
  } else if (has("map")) {
    (void)!ftruncate(fd, sizeof count);
  }
  if (has("map")) {
    const size_t size = has("pages") ? SIZE : sizeof count;
    mapped =
      mmap(NULL, size, has("protect") ? PROT_READ : PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    (void)mprotect(mapped, size, PROT_READ | PROT_WRITE);
    mapped += size / sizeof count - 1;
  }
#endif
}

static void replace(void)
{
  char new_path[80];
  (void)snprintf(new_path, sizeof new_path, "%s.new", path);
  const int file = open(new_path, O_CREAT | O_WRONLY | O_TRUNC, 0644), folder = open(".", O_RDONLY);
  (void)!write(file, &count, sizeof count);
  if (!has("file-unsynced"))
    (void)fsync(file);
  (void)rename(new_path, path);
  if (!has("folder-unsynced"))
    (void)fsync(folder);
  (void)close(file);
  (void)close(folder);
}

#ifndef __wasi__
static void store_mapped(void)
{
  const size_t size = (size_t)sysconf(_SC_PAGESIZE);
  char *page = (char *)mapped - (uintptr_t)mapped % size;
  const int is_other = count % 3 == 0; /* these hide the page from the page tables of the parent */
  if (is_other && has("child")) {
    if (fork() == 0) {
      *mapped = count;
      _exit(0);
    }
    (void)wait(NULL);
  } else {
    *mapped = count;
  }
  if (is_other && has("advice"))
    (void)madvise(page, size, MADV_DONTNEED);
  (void)msync(has("elsewhere") ? page - size : page, size, has("unsynced") ? MS_ASYNC : MS_SYNC);
}
#endif

static void store(void)
{
  if (has("replace")) {
    replace();
#ifndef __wasi__
  } else if (mapped != NULL && !(has("mixed") && count % 2 == 0)) {
    store_mapped();
  } else if (has("pages")) {
    const int other = open(path, O_WRONLY | O_DSYNC);
    (void)!pwrite(fd, &count, sizeof count, SIZE - sizeof count);
    (void)!pwrite(other, "x", 1, has("elsewhere") ? 0 : SIZE - BLOCK);
    (void)close(other);
#endif
  } else {
    (void)!pwrite(fd, &count, sizeof count, has("append") ? lseek(fd, 0, SEEK_END) : 0);
    if (!has("unsynced") && !has("dsync"))
      (void)fdatasync(fd);
  }
}

int main(int word_count, char **words)
{
  char line[4096], src[32], dest[32];
  way = words[word_count - 1];
  if (has("early"))
    load("node");
  while (fgets(line, sizeof line, stdin) != NULL) {
    const int is_init = strstr(line, "\"init\"") != NULL;
    (void)sscanf(strstr(line, "\"src\":"), "\"src\":\"%31[^\"]", src);
    (void)sscanf(strstr(line, "\"dest\":"), "\"dest\":\"%31[^\"]", dest);
    if (is_init) {
      if (!has("early"))
        load(dest);
    } else if (path[0] == '\0') { /* from before a restart */
      continue;
    } else {
      count++;
      if (!has("lazy") || count % 4 == 1)
        store();
    }
    (void)printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%ld,", dest, src,
                 strtol(strstr(line, "\"msg_id\":") + 9, NULL, 10));
    if (is_init)
      (void)puts("\"type\":\"init_ok\"}}");
    else
      (void)printf("\"type\":\"generate_ok\",\"id\":\"%s-%ld\"}}\n", dest, count);
    (void)fflush(stdout);
  }
}
