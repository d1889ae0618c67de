#include "sim/supervisor/tracee/tracee.h"

#include "sim/supervisor/tracee/new_calls.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/kcmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

long tracee_page_bytes(void)
{
  return getpagesize();
}

int tracee_peek(const struct thread *t, long address, void *to, size_t count)
{
  const struct iovec here = {to, count}, there = {(void *)address, count};
  return process_vm_readv(t->tid, &here, 1, &there, 1, 0) == (ssize_t)count ? 0 : -EFAULT;
}

int tracee_poke(const struct thread *t, long address, const void *from, size_t count)
{
  const struct iovec here = {(void *)(uintptr_t)from, count}, there = {(void *)address, count};
  return process_vm_writev(t->tid, &here, 1, &there, 1, 0) == (ssize_t)count ? 0 : -EFAULT;
}

int tracee_peek_string(const struct thread *t, long address, char *to, size_t room)
{
  enum { PIECE = 256 }; /* an aligned piece of this size never crosses a page boundary */
  for (size_t have = 0, n; have < room; have += n) {
    n = PIECE - ((size_t)address + have) % PIECE;
    n = n < room - have ? n : room - have;
    if (tracee_peek(t, address + (long)have, to + have, n) != 0)
      return -EFAULT;
    if (memchr(to + have, '\0', n) != nullptr)
      return 0;
  }
  return -ENAMETOOLONG;
}

long tracee_randomize(const struct thread *t, long address, size_t count)
{
  uint64_t words[64];
  for (size_t done = 0, n; done < count; done += n) {
    n = count - done < sizeof words ? count - done : sizeof words;
    for (size_t i = 0; i < (n + 7) / 8; i++)
      words[i] = rng_next(&node.entropy);
    if (tracee_poke(t, address + (long)done, words, n) != 0)
      return -EFAULT;
  }
  return (long)count;
}

size_t tracee_read_fact(const struct thread *t, const char *name, void *to, size_t room)
{
  char path[128];
  (void)snprintf(path, sizeof path, "/proc/%d/task/%d/%s", (int)t->process->pid, (int)t->tid, name);
  const int fd = open(path, O_RDONLY | O_CLOEXEC);
  const ssize_t count = fd < 0 ? 0 : read(fd, to, room);
  if (fd >= 0)
    (void)close(fd);
  return count > 0 ? (size_t)count : 0;
}

char *tracee_fact(const struct thread *t, const char *name, char *to)
{
  to[tracee_read_fact(t, name, to, TRACEE_FACT_BYTES - 1)] = '\0';
  return to;
}

uint64_t tracee_number(const char *text, const char *label, int base)
{
  const char *at = strstr(text, label);
  return at != nullptr ? strtoull(at + strlen(label), nullptr, base) : 0;
}

/* A line is "start-end rwxp offset major:minor inode path". */
static struct mapping parse_mapping(char *line)
{
  struct mapping m;
  line[strcspn(line, "\n")] = '\0';
  m.start = (long)strtoul(line, &line, 16);
  m.end = (long)strtoul(line + 1, &line, 16);
  m.is_readable = line[1] == 'r';
  m.is_writable = line[2] == 'w';
  m.is_executable = line[3] == 'x';
  m.is_shared = line[4] == 's';
  m.offset = strtoull(line + 5, &line, 16);
  const unsigned high = (unsigned)strtoul(line, &line, 16);
  const unsigned low = (unsigned)strtoul(line + 1, &line, 16);
  m.device = makedev(high, low);
  m.inode = strtoull(line, &line, 10);
  m.path = line + strspn(line, " ");
  return m;
}

int tracee_visit_mappings(const struct process *p, int (*visit)(const struct mapping *m, void *ctx),
                          void *ctx)
{
  char line[4 * PATH_MAX + 128]; /* a path may have escapes */
  int result = 0;
  (void)snprintf(line, sizeof line, "/proc/%d/maps", (int)p->pid);
  FILE *maps = fopen(line, "re");
  if (maps == nullptr)
    return 0;
  while (result == 0 && fgets(line, sizeof line, maps) != nullptr &&
         strchr(line, '\n') != nullptr) {
    const struct mapping m = parse_mapping(line);
    result = visit(&m, ctx);
  }
  (void)fclose(maps);
  return result;
}

int tracee_visit_fds(const struct process *p, int (*visit)(int fd, void *ctx), void *ctx)
{
  char path[32];
  int result = 0;
  (void)snprintf(path, sizeof path, "/proc/%d/fd", (int)p->pid);
  DIR *fds = opendir(path);
  if (fds == nullptr)
    return 0;
  for (const struct dirent *e; result == 0 && (e = readdir(fds)) != nullptr;)
    if (e->d_name[0] != '.')
      result = visit((int)strtol(e->d_name, nullptr, 10), ctx);
  (void)closedir(fds);
  return result;
}

int tracee_is_same_file(pid_t pid, int fd, pid_t other_pid, int other_fd)
{
  const long order = syscall(SYS_kcmp, pid, other_pid, KCMP_FILE, fd, other_fd);
  return order < 0 && errno != EBADF && errno != ESRCH ? -1 : order == 0;
}

int tracee_open(pid_t pid)
{
  return (int)syscall(SYS_pidfd_open, pid, 0);
}

int tracee_copy_fd(const struct process *p, int fd)
{
  return (int)syscall(SYS_pidfd_getfd, p->pidfd, fd, 0);
}

void tracee_close_from(unsigned first)
{
  if (syscall(SYS_close_range, first, ~0u, 0) != 0)
    for (int fd = (int)first; fd < 1024; fd++)
      (void)close(fd);
}
