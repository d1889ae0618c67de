/* The layout is that of Linux (core(5), elf(5)): a header, a segment of notes, and a segment for
 * each mapping. Pages of zeros are holes in the file. */
#include "sim/supervisor/tracee/core_file.h"

#include "sim/supervisor/tracee/auxv.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/tracee.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/procfs.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <unistd.h>

#define PAGE ((size_t)tracee_page_bytes())

enum { PAGES_AT_ONCE = 512, MAX_SEGMENTS = PN_XNUM - 2 };
#define MAX_MAPPING_BYTES (INT64_C(64) << 30) /* a larger mapping is a sanitizer's shadow memory */

/* Bits of an entry of /proc/PID/pagemap. */
#define PRESENT (UINT64_C(1) << 63)
#define SWAPPED (UINT64_C(1) << 62)
#define OF_FILE (UINT64_C(1) << 61)

struct segment {
  Elf64_Phdr header;
  bool is_sparse; /* only the pages that the process has touched are read */
};

struct writer {
  const struct thread *thread;
  int fd, pagemap;
  char *page;                 /* a buffer for one page */
  struct bytes segments;      /* of struct segment */
  struct bytes ranges, paths; /* the two parts of NT_FILE */
  struct bytes notes;
};

static void append(struct bytes *to, const void *bytes, size_t count)
{
  if (count > 0)
    memcpy(node_extend(to, count), bytes, count);
}

static int open_fact(const struct thread *t, const char *name)
{
  char path[64];
  (void)snprintf(path, sizeof path, "/proc/%d/%s", (int)t->tid, name);
  return open(path, O_RDONLY | O_CLOEXEC);
}

/* --- memory ------------------------------------------------------------- */

/* Reads the pagemap entries of the pages from `at` on, and returns their number. Without a pagemap,
 * all pages count as touched. */
static size_t read_entries(const struct writer *w, uint64_t at, uint64_t end,
                           uint64_t entries[PAGES_AT_ONCE])
{
  const size_t count = (end - at) / PAGE < PAGES_AT_ONCE ? (end - at) / PAGE : PAGES_AT_ONCE;
  const size_t size = count * sizeof *entries;
  if (pread(w->pagemap, entries, size, (off_t)(at / PAGE * sizeof *entries)) != (ssize_t)size)
    for (size_t i = 0; i < count; i++)
      entries[i] = PRESENT;
  return count;
}

static int differs_from_file(const struct writer *w, const struct mapping *m)
{
  uint64_t entries[PAGES_AT_ONCE];
  for (uint64_t at = (uint64_t)m->start; at < (uint64_t)m->end;) {
    const size_t count = read_entries(w, at, (uint64_t)m->end, entries);
    for (size_t i = 0; i < count; i++, at += PAGE)
      if (entries[i] & (PRESENT | SWAPPED) && !(entries[i] & OF_FILE))
        return 1;
  }
  return 0;
}

/* Returns how many bytes of a mapping go into the core file. A debugger reads an unchanged mapping
 * from the real file, so it needs only the file's first page, which has the build id. */
static uint64_t bytes_to_keep(const struct writer *w, const struct mapping *m, bool is_real_file)
{
  if (m->end - m->start > MAX_MAPPING_BYTES)
    return 0;
  if (!is_real_file || differs_from_file(w, m))
    return (uint64_t)(m->end - m->start);
  return m->offset == 0 ? PAGE : 0;
}

/* Adds a segment for a readable mapping. The node's own files are memfds, and count as sparse,
 * since reading an untouched page of a memfd would allocate that page. */
static int add_mapping(const struct mapping *m, void *ctx)
{
  struct writer *w = ctx;
  const bool is_real_file = m->path[0] == '/' && strstr(m->path, " (deleted)") == nullptr;
  if (!m->is_readable)
    return 0;
  const struct segment s = {
    .header = {.p_type = PT_LOAD,
               .p_flags = PF_R | (m->is_writable ? PF_W : 0u) | (m->is_executable ? PF_X : 0u),
               .p_vaddr = (uint64_t)m->start,
               .p_memsz = (uint64_t)(m->end - m->start),
               .p_filesz = bytes_to_keep(w, m, is_real_file),
               .p_align = PAGE},
    .is_sparse = m->inode == 0 || strncmp(m->path, "/memfd:", strlen("/memfd:")) == 0};
  append(&w->segments, &s, sizeof s);
  if (is_real_file) {
    const uint64_t range[] = {(uint64_t)m->start, (uint64_t)m->end, m->offset / PAGE};
    append(&w->ranges, range, sizeof range);
    append(&w->paths, m->path, strlen(m->path) + 1);
  }
  return w->segments.length / sizeof s == MAX_SEGMENTS;
}

static int put(const struct writer *w, const void *bytes, size_t count, uint64_t at)
{
  errno = ENOSPC; /* a short write does not set errno */
  return pwrite(w->fd, bytes, count, (off_t)at) == (ssize_t)count ? 0 : -1;
}

static bool is_zero(const char *page)
{
  return page[0] == 0 && memcmp(page, page + 1, PAGE - 1) == 0;
}

static int write_pages(const struct writer *w, const struct segment *s)
{
  uint64_t entries[PAGES_AT_ONCE];
  const uint64_t start = s->header.p_vaddr, end = start + s->header.p_filesz;
  for (uint64_t at = start; at < end;) {
    const size_t count = read_entries(w, at, end, entries);
    for (size_t i = 0; i < count; i++, at += PAGE)
      if ((!s->is_sparse || entries[i] & (PRESENT | SWAPPED)) &&
          tracee_peek(w->thread, (long)at, w->page, PAGE) == 0 && !is_zero(w->page) &&
          put(w, w->page, PAGE, s->header.p_offset + (at - start)) != 0)
        return -1;
  }
  return 0;
}

/* --- notes -------------------------------------------------------------- */

static void add_note(struct writer *w, uint32_t type, const void *bytes, size_t count)
{
  static const char common[8] = "CORE", of_linux[8] = "LINUX", padding[4];
  const char *name = type == processor_traits.thread_pointer_set ? of_linux : common;
  const Elf64_Nhdr header = {(uint32_t)strlen(name) + 1, (uint32_t)count, type};
  append(&w->notes, &header, sizeof header);
  append(&w->notes, name, sizeof common);
  append(&w->notes, bytes, count);
  append(&w->notes, padding, -count % sizeof padding);
}

static int read_registers(const struct thread *t, long set, void *to, size_t count)
{
  struct iovec room = {to, count};
  return (int)ptrace(PTRACE_GETREGSET, t->tid, set, &room);
}

static void add_thread(struct writer *w, const struct thread *t, const siginfo_t *fatal)
{
  struct elf_prstatus status = {.pr_pid = t->id, .pr_fpvalid = 1};
  elf_fpregset_t floats;
  if (read_registers(t, NT_PRSTATUS, &status.pr_reg, sizeof status.pr_reg) != 0)
    return; /* the thread has ended */
  status.pr_cursig = (short)(fatal != nullptr ? fatal->si_signo : 0);
  add_note(w, NT_PRSTATUS, &status, sizeof status);
  if (read_registers(t, NT_PRFPREG, &floats, sizeof floats) == 0)
    add_note(w, NT_PRFPREG, &floats, sizeof floats);
  const uint32_t set = processor_traits.thread_pointer_set;
  uint64_t pointer;
  if (set != 0 && read_registers(t, set, &pointer, sizeof pointer) == 0)
    add_note(w, set, &pointer, sizeof pointer);
  if (fatal != nullptr && t == w->thread)
    add_note(w, NT_SIGINFO, fatal, sizeof *fatal);
}

static void add_process(struct writer *w)
{
  struct elf_prpsinfo info = {.pr_pid = w->thread->process->id};
  long vector[AUXV_ENTRIES][2];
  const size_t count =
    tracee_read_fact(w->thread, "cmdline", info.pr_psargs, sizeof info.pr_psargs - 1);
  for (size_t i = 0; i < count; i++)
    if (info.pr_psargs[i] == '\0')
      info.pr_psargs[i] = ' ';
  add_note(w, NT_PRPSINFO, &info, sizeof info);
  add_note(w, NT_AUXV, vector, auxv_read(w->thread, vector));

  struct bytes files = {};
  const uint64_t head[] = {w->ranges.length / (3 * sizeof(uint64_t)), PAGE};
  append(&files, head, sizeof head);
  append(&files, w->ranges.data, w->ranges.length);
  append(&files, w->paths.data, w->paths.length);
  add_note(w, NT_FILE, files.data, files.length);
  bytes_free(&files);
}

/* --- the file ----------------------------------------------------------- */

static int write_all(const struct writer *w)
{
  struct segment *segments = (struct segment *)(void *)w->segments.data;
  const size_t count = w->segments.length / sizeof *segments;
  const Elf64_Ehdr header = {
    .e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
    .e_type = ET_CORE,
    .e_machine = (Elf64_Half)processor_architecture(), /* AUDIT_ARCH has it in its low bits */
    .e_version = EV_CURRENT,
    .e_phoff = sizeof header,
    .e_ehsize = sizeof header,
    .e_phentsize = sizeof(Elf64_Phdr),
    .e_phnum = (Elf64_Half)(count + 1)};
  const Elf64_Phdr notes = {.p_type = PT_NOTE,
                            .p_offset = sizeof header + (count + 1) * sizeof notes,
                            .p_filesz = w->notes.length};
  if (put(w, &header, sizeof header, 0) != 0 || put(w, &notes, sizeof notes, sizeof header) != 0 ||
      put(w, w->notes.data, w->notes.length, notes.p_offset) != 0)
    return -1;
  uint64_t end = (notes.p_offset + notes.p_filesz + PAGE - 1) / PAGE * PAGE;
  for (size_t i = 0; i < count; i++) {
    segments[i].header.p_offset = end;
    end += segments[i].header.p_filesz;
    if (put(w, &segments[i].header, sizeof notes, sizeof header + (i + 1) * sizeof notes) != 0 ||
        write_pages(w, &segments[i]) != 0)
      return -1;
  }
  return ftruncate(w->fd, (off_t)end);
}

int core_file_write(struct core_file *core, const struct thread *first, const siginfo_t *fatal)
{
  char link[64];
  (void)snprintf(link, sizeof link, "/proc/%d/exe", (int)first->tid);
  const ssize_t length = readlink(link, core->program, sizeof core->program - 1);
  core->program[length > 0 ? length : 0] = '\0';

  struct writer w = {.thread = first, .fd = core->fd, .pagemap = open_fact(first, "pagemap")};
  w.page = node_need(malloc(PAGE));
  (void)tracee_visit_mappings(first->process, add_mapping, &w);
  add_process(&w);
  add_thread(&w, first, fatal);
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i] != first && node.threads[i]->process == first->process)
      add_thread(&w, node.threads[i], fatal);
  const int result = write_all(&w), error = errno;
  if (w.pagemap >= 0)
    (void)close(w.pagemap);
  free(w.page);
  bytes_free(&w.segments);
  bytes_free(&w.ranges);
  bytes_free(&w.paths);
  bytes_free(&w.notes);
  errno = error;
  return result;
}

/* --- crashes ------------------------------------------------------------ */

static struct core_file crash = {.fd = -1};

bool core_file_is_due(int signal_number)
{
  static const int signals[] = {SIGABRT, SIGBUS, SIGFPE,  SIGILL,  SIGQUIT,
                                SIGSEGV, SIGSYS, SIGTRAP, SIGXCPU, SIGXFSZ};
  for (size_t i = 0; i < COUNT(signals); i++)
    if (signals[i] == signal_number)
      return true;
  return false;
}

void core_file_forget_crash(void)
{
  if (crash.fd >= 0)
    (void)close(crash.fd);
  crash.fd = -1;
}

void core_file_keep_crash(const struct thread *t, const siginfo_t *fatal)
{
  core_file_forget_crash();
  crash.fd = memfd_create("core", MFD_CLOEXEC);
  if (crash.fd >= 0 && core_file_write(&crash, t, fatal) != 0)
    core_file_forget_crash();
}

const struct core_file *core_file_of_crash(void)
{
  return crash.fd >= 0 ? &crash : nullptr;
}
