#include "sim/supervisor/files/proc.h"

#include "sim/supervisor/files/tree.h"
#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/tracee/auxv.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define TICK (10 * MS)
#define MEMORY_KB (NODE_MEMORY_BYTES >> 10)
#define RESIDENT_KB (NODE_RESIDENT_BYTES >> 10)
#define MAPPED_KB (8 * RESIDENT_KB)
#define PAGE_KB (tracee_page_bytes() >> 10)

/* --- the files of a process --------------------------------------------- */

static int parent_of(const struct process *p)
{
  return p->parent != nullptr && !p->parent->has_ended ? p->parent->id : node.root->id - 1;
}

static int threads_of(const struct process *p)
{
  int count = 0;
  for (int i = 0; i < node.thread_count; i++)
    count += node.threads[i]->process == p;
  return count;
}

static const char *name_of(const struct thread *t, char *text)
{
  text[strcspn(tracee_fact(t, "comm", text), "\n")] = '\0';
  return text;
}

static const char *state_of(const struct thread *t)
{
  if (t->process->is_stopped)
    return "T (stopped)";
  return t->is_parked ? "S (sleeping)" : "R (running)";
}

static void write_status(int fd, const struct thread *t)
{
  const struct process *p = t->process;
  const struct signal_sets s = signals_of(t);
  const unsigned user = node_user(), group = node_group();
  char name[TRACEE_FACT_BYTES];
  (void)dprintf(fd, "Name:\t%s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\n",
                name_of(t, name), p->umask, state_of(t), p->id, t->id, parent_of(p));
  (void)dprintf(fd, "TracerPid:\t0\nUid:\t%u\t%u\t%u\t%u\nGid:\t%u\t%u\t%u\t%u\n", user, user, user,
                user, group, group, group, group);
  (void)dprintf(fd, "VmPeak:\t%8" PRId64 " kB\nVmSize:\t%8" PRId64 " kB\n", MAPPED_KB, MAPPED_KB);
  (void)dprintf(fd, "VmHWM:\t%8" PRId64 " kB\nVmRSS:\t%8" PRId64 " kB\n", RESIDENT_KB, RESIDENT_KB);
  (void)dprintf(fd, "VmData:\t%8" PRId64 " kB\nVmSwap:\t%8d kB\n", RESIDENT_KB, 0);
  (void)dprintf(fd, "Threads:\t%d\nSigBlk:\t%016" PRIx64 "\nSigCgt:\t%016" PRIx64 "\n",
                threads_of(p), s.blocked, s.caught);
  (void)dprintf(fd, "Cpus_allowed:\t%" PRIx64 "\nCpus_allowed_list:\t0-%d\n", p->processors,
                NODE_PROCESSORS - 1);
  (void)dprintf(fd, "voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n");
}

/* proc(5) lists the 52 fields. */
static void write_stat(int fd, const struct thread *t)
{
  enum { AFTER_RSS = 28 };
  const struct process *p = t->process;
  char name[TRACEE_FACT_BYTES];
  (void)dprintf(fd, "%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 ", t->id, name_of(t, name), state_of(t)[0],
                parent_of(p), p->group, p->session);
  (void)dprintf(fd, "%" PRId64 " 0 %" PRId64 " 0 %d %d %d 0 ", p->used / TICK,
                p->used_by_children / TICK, 20 + p->nice, p->nice, threads_of(p));
  (void)dprintf(fd, "%" PRId64 " %" PRId64 " %" PRId64, UPTIME / TICK, MAPPED_KB << 10,
                RESIDENT_KB / PAGE_KB);
  for (int i = 0; i < AFTER_RSS; i++)
    (void)dprintf(fd, " 0");
  (void)dprintf(fd, "\n");
}

static void write_statm(int fd, const struct thread *t)
{
  (void)t;
  (void)dprintf(fd, "%" PRId64 " %" PRId64 " 0 0 0 %" PRId64 " 0\n", MAPPED_KB / PAGE_KB,
                RESIDENT_KB / PAGE_KB, RESIDENT_KB / PAGE_KB);
}

static void write_auxv(int fd, const struct thread *t)
{
  long vector[AUXV_ENTRIES][2];
  (void)!write(fd, vector, auxv_read(t, vector));
}

/* The true counts depend on this machine. So each writable mapping seems to have one dirty page. */
static int write_mapping(const struct mapping *m, void *ctx)
{
  const int fd = *(const int *)ctx;
  const long used_kb = m->is_writable ? PAGE_KB : 0;
  (void)dprintf(fd, "%08lx-%08lx %c%c%c%c %08" PRIx64 " 00:00 0 %s\n", m->start, m->end,
                m->is_readable ? 'r' : '-', m->is_writable ? 'w' : '-',
                m->is_executable ? 'x' : '-', m->is_shared ? 's' : 'p', m->offset, m->path);
  (void)dprintf(fd, "Size: %ld kB\nRss: %ld kB\nShared_Dirty: %ld kB\nPrivate_Dirty: 0 kB\n",
                (m->end - m->start) >> 10, used_kb, used_kb);
  return 0;
}

static void write_smaps(int fd, const struct thread *t)
{
  (void)tracee_visit_mappings(t->process, write_mapping, &fd);
}

/* --- the files of the machine ------------------------------------------- */

static void write_meminfo(int fd, const struct thread *t)
{
  static const struct {
    const char *name;
    int64_t kb;
  } rows[] = {{"MemTotal:", MEMORY_KB},
              {"MemFree:", MEMORY_KB / 4 * 3},
              {"MemAvailable:", MEMORY_KB / 4 * 3},
              {"Buffers:", 0},
              {"Cached:", 0},
              {"Active:", MEMORY_KB / 4},
              {"Inactive:", 0},
              {"SwapTotal:", 0},
              {"SwapFree:", 0},
              {"Shmem:", 0}};
  (void)t;
  for (size_t i = 0; i < COUNT(rows); i++)
    (void)dprintf(fd, "%-16s%8" PRId64 " kB\n", rows[i].name, rows[i].kb);
}

static void write_cpuinfo(int fd, const struct thread *t)
{
  (void)t;
  for (int i = 0; i < NODE_PROCESSORS; i++)
    (void)dprintf(fd,
                  "processor\t: %d\nmodel name\t: Virtual processor\ncpu MHz\t\t: 1000.000\n"
                  "physical id\t: 0\ncore id\t\t: %d\ncpu cores\t: %d\n%s\n\n",
                  i, i, NODE_PROCESSORS, processor_traits.features);
}

static void write_machine_stat(int fd, const struct thread *t)
{
  const int64_t idle = node_time(CLOCK_MONOTONIC) / TICK;
  (void)t;
  (void)dprintf(fd, "cpu  0 0 0 %" PRId64 " 0 0 0 0 0 0\n", idle * NODE_PROCESSORS);
  for (int i = 0; i < NODE_PROCESSORS; i++)
    (void)dprintf(fd, "cpu%d 0 0 0 %" PRId64 " 0 0 0 0 0 0\n", i, idle);
  (void)dprintf(fd, "intr 0\nctxt 0\nbtime %" PRId64 "\nprocesses 1\nprocs_running 1\n",
                (node.clock->wall_offset - UPTIME) / SECOND);
}

static void write_uptime(int fd, const struct thread *t)
{
  const int64_t ticks = node_time(CLOCK_MONOTONIC) / TICK;
  (void)t;
  (void)dprintf(fd, "%" PRId64 ".%02d 0.00\n", ticks / 100, (int)(ticks % 100));
}

static void write_processors(int fd, const struct thread *t)
{
  (void)t;
  (void)dprintf(fd, "0-%d\n", NODE_PROCESSORS - 1);
}

static void write_uuid(int fd, const struct thread *t)
{
  const uint64_t high = rng_next(&node.entropy), low = rng_next(&node.entropy);
  (void)t;
  (void)dprintf(fd, "%08x-%04x-4%03x-%04x-%012" PRIx64 "\n", (unsigned)(high >> 32),
                (unsigned)(high >> 16 & 0xffff), (unsigned)(high & 0xfff),
                (unsigned)(0x8000 | low >> 50), low & ((UINT64_C(1) << 48) - 1));
}

/* --- the files of the network ------------------------------------------- */

#define SOCKET_COLUMNS \
  "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout " \
  "inode"

static void (*list_sockets)(int fd, int protocol);

void proc_on_sockets(void (*list)(int fd, int protocol))
{
  list_sockets = list;
}

static void write_tcp(int fd, const struct thread *t)
{
  (void)t;
  (void)dprintf(fd, SOCKET_COLUMNS "\n");
  list_sockets(fd, IPPROTO_TCP);
}

static void write_udp(int fd, const struct thread *t)
{
  (void)t;
  (void)dprintf(fd, SOCKET_COLUMNS " ref pointer drops\n");
  list_sockets(fd, IPPROTO_UDP);
}

/* --- what is shown ------------------------------------------------------ */

/* A path that the program may see. If it has neither `write` nor `text`, the program sees the real
 * file, and everything below it. */
struct shown {
  const char *path;
  void (*write)(int fd, const struct thread *owner);
  const char *text;
};

static const struct shown of_process[] = {
  {"/auxv", write_auxv, nullptr},
  {.path = "/cmdline"},
  {.path = "/comm"},
  {.path = "/cwd"},
  {.path = "/environ"},
  {.path = "/exe"},
  {.path = "/fd"},
  {.path = "/fdinfo"},
  {.path = "/limits"},
  {.path = "/loginuid"},
  {.path = "/maps"},
  {.path = "/root"},
  {"/net/tcp", write_tcp, nullptr},
  {"/net/udp", write_udp, nullptr},
  {"/smaps", write_smaps, nullptr},
  {"/stat", write_stat, nullptr},
  {"/statm", write_statm, nullptr},
  {"/status", write_status, nullptr},
  {"/cgroup", nullptr, "0::/\n"}, /* and no cgroup is mounted, so the program has no limits */
  {"/mounts", nullptr, "tmpfs / tmpfs rw 0 0\nproc /proc proc rw 0 0\n"},
  {"/mountinfo", nullptr, "1 1 0:1 / / rw - tmpfs tmpfs rw\n2 1 0:2 / /proc rw - proc proc rw\n"},
  {nullptr, nullptr, nullptr}};

static const struct shown of_machine[] = {
  {.path = "/proc/mounts"},
  {.path = "/proc/net"},
  {.path = "/proc/version"},
  {.path = "/proc/sys/kernel/hostname"},
  {.path = "/proc/sys/kernel/osrelease"},
  {.path = "/proc/sys/kernel/ostype"},
  {"/proc/cpuinfo", write_cpuinfo, nullptr},
  {"/proc/meminfo", write_meminfo, nullptr},
  {"/proc/stat", write_machine_stat, nullptr},
  {"/proc/uptime", write_uptime, nullptr},
  {"/proc/loadavg", nullptr, "0.00 0.00 0.00 1/1 1\n"},
  {"/proc/sys/kernel/random/uuid", write_uuid, nullptr},
  {"/proc/sys/kernel/random/boot_id", nullptr, "68656172-7361-4900-8000-000000000000\n"},
  {"/proc/sys/fs/pipe-max-size", nullptr, "1048576\n"},
  {"/proc/sys/net/core/somaxconn", nullptr, "4096\n"},
  {"/proc/sys/net/ipv4/ip_local_port_range", nullptr, "32768\t60999\n"},
  {"/sys/devices/system/cpu/online", write_processors, nullptr},
  {"/sys/devices/system/cpu/possible", write_processors, nullptr},
  {"/sys/devices/system/cpu/present", write_processors, nullptr},
  {nullptr, nullptr, nullptr}};

/* --- paths -------------------------------------------------------------- */

/* Reads a name that is a number, and moves on past it. Returns 0 for any other name. */
static int take_number(const char **name)
{
  const size_t digits = strspn(*name, "0123456789");
  if (digits == 0 || digits > 9 || ((*name)[digits] != '/' && (*name)[digits] != '\0'))
    return 0;
  const int number = (int)strtol(*name, nullptr, 10);
  *name += digits;
  return number;
}

static int take_name(const char **rest, const char *name)
{
  if (!tree_is_within(*rest, name))
    return 0;
  *rest += strlen(name);
  return 1;
}

struct proc_path proc_split(const struct thread *t, const char *path)
{
  struct proc_path p = {nullptr, tree_below(path, "/proc"), false};
  if (p.rest == nullptr)
    return p;
  if (take_name(&p.rest, "self")) {
    p.owner = t->id == t->process->id ? t : node_thread(t->process->id);
  } else {
    p.owner = take_name(&p.rest, "thread-self") ? t : node_thread(take_number(&p.rest));
    p.has_ids = true;
  }
  const char *task = p.owner != nullptr ? tree_below(p.rest, "/task") : nullptr;
  if (task != nullptr) {
    const struct thread *other = node_thread(take_number(&task));
    p = (struct proc_path){other != nullptr && other->process == p.owner->process ? other : nullptr,
                           task, true};
  }
  return p;
}

bool proc_is_hidden(const struct thread *t, const char *path)
{
  if (tree_below(path, "/proc") == nullptr && tree_below(path, "/sys") == nullptr)
    return false;
  const struct proc_path p = proc_split(t, path);
  const char *name = p.owner != nullptr ? p.rest : path;
  if (!node.is_server && strstr(name, "/net") != nullptr)
    return true;
  for (const struct shown *s = p.owner != nullptr ? of_process : of_machine; s->path != nullptr;
       s++)
    if (tree_is_within(name, s->path) || tree_below(s->path, name) != nullptr)
      return s->write == write_smaps && !processor_traits.needs_smaps;
  return strcmp(name, "/task") != 0;
}

int proc_refuse(const struct thread *t, const char *path)
{
  static const char *const optional[] = {"/attr", "/coredump_filter", "/cpuset", "/net", "/ns",
                                         "/smaps"};
  char real[PATH_MAX + 16];
  const struct proc_path p = proc_split(t, path);
  bool is_needed = p.owner != nullptr;
  for (size_t i = 0; i < COUNT(optional); i++)
    is_needed = is_needed && !tree_is_within(p.rest, optional[i]);
  if (is_needed)
    (void)snprintf(real, sizeof real, "/proc/self%s", p.rest);
  if (is_needed && access(real, F_OK) == 0)
    return notes_refuse(ENOENT, "called open for %s", real);
  return notes_decline(ENOENT, path, "called open for a path in %s", path);
}

void proc_hide_ids(char path[PATH_MAX])
{
  char hidden[PATH_MAX];
  const char *rest = tree_below(path, "/proc");
  int id = rest != nullptr ? node_id_of_thread(take_number(&rest)) : 0;
  if (id == 0)
    return;
  const char *task = tree_below(rest, "/task");
  if (task != nullptr) {
    id = node_id_of_thread(take_number(&task));
    rest = task;
  }
  (void)snprintf(hidden, sizeof hidden, "/proc/%d%s", id, rest);
  memcpy(path, hidden, strlen(hidden) + 1);
}

int proc_read_link(const struct thread *t, const char *path, char to[PATH_MAX])
{
  const struct proc_path p = proc_split(t, path);
  if (strcmp(path, "/proc/self") == 0)
    return snprintf(to, PATH_MAX, "%d", t->process->id);
  if (strcmp(path, "/proc/thread-self") == 0)
    return snprintf(to, PATH_MAX, "%d/task/%d", t->process->id, t->id);
  if (p.owner == nullptr || strcmp(p.rest, "/cwd") != 0)
    return 0;
  const char *folder = p.owner->process->folder;
  return snprintf(to, PATH_MAX, "%s", folder[0] != '\0' ? folder : "/");
}

int proc_make_up(const struct thread *t, const char *path)
{
  const struct proc_path p = proc_split(t, path);
  const struct shown *s = p.owner != nullptr ? of_process : of_machine;
  while (s->path != nullptr && strcmp(s->path, p.owner != nullptr ? p.rest : path) != 0)
    s++;
  if ((s->write == nullptr && s->text == nullptr) || (s->write == write_auxv && auxv_is_real()))
    return -1;
  const int fd = memfd_create("hearsay-proc", MFD_CLOEXEC);
  if (fd < 0)
    node_fail(ENDING_ENGINE, "has more than this machine allows of open files");
  if (s->write != nullptr)
    s->write(fd, p.owner);
  else
    (void)dprintf(fd, "%s", s->text);
  return fd;
}
