#include "sim/supervisor/tracee/shared_pages.h"

#include "sim/supervisor/tracee/auxv.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/tracee.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

static int shared_fd;
static char *shared;

volatile struct clock *shared_pages_make(void)
{
  shared_fd = memfd_create("hearsay-clock", MFD_CLOEXEC);
  if (shared_fd < 0 || ftruncate(shared_fd, PROCESSOR_SHARED_BYTES) != 0 ||
      (shared = mmap(nullptr, PROCESSOR_SHARED_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, shared_fd,
                     0)) == MAP_FAILED)
    node_fail(ENDING_ENGINE, "could not be given a clock: %s", strerror(errno));
  /* The program inherits the traps. We keep them too, or each switch between us would write a
   * control register. So the supervisor must never read the clock through the C library. */
  if (processor_trap_instructions() != 0)
    node_fail(ENDING_ENGINE, "could not be given a clock: %s", strerror(errno));
  return (volatile struct clock *)(void *)(shared + PROCESSOR_CLOCK_AT);
}

char *shared_pages_address(void)
{
  return shared;
}

void shared_pages_reset(void)
{
  memset(shared, 0, PROCESSOR_CLOCK_AT);
  memcpy(shared, processor_code().data, processor_code().length);
  /* On arm64 the instruction cache does not see stores. All other code is written with ptrace, and
   * then the kernel flushes that cache. */
  __builtin___clear_cache(shared, shared + PROCESSOR_CLOCK_AT);
}

long shared_pages_lend_at(size_t offset, const void *from, size_t count)
{
  memcpy(shared + PROCESSOR_LENT_AT + offset, from, count);
  return processor_shared_address() + PROCESSOR_LENT_AT + (long)offset;
}

long shared_pages_lend(const char *path)
{
  return shared_pages_lend_at(0, path, strlen(path) + 1);
}

/* --- a new program ------------------------------------------------------ */

/* Points a symbol of the program's vDSO at our code, if we replace that function. `value` is the
 * address of the symbol's value in the program. */
static void redirect(const struct thread *t, const char *name, long vdso, long value)
{
  const long offset = processor_function(name);
  if (offset >= 0 &&
      ptrace(PTRACE_POKEDATA, t->tid, value, processor_shared_address() + offset - vdso) != 0)
    node_fail(ENDING_ENGINE, "could not be given a clock: %s", strerror(errno));
}

/* Our own vDSO has the same layout as the program's. */
static void redirect_vdso(const struct thread *t, long vdso)
{
  const char *image = (const char *)getauxval(AT_SYSINFO_EHDR);
  const Elf64_Ehdr *file = (const void *)image;
  const Elf64_Shdr *sections = (const void *)(image + file->e_shoff);
  for (const Elf64_Shdr *s = sections; s < sections + file->e_shnum; s++)
    for (size_t at = 0; s->sh_type == SHT_DYNSYM && at < s->sh_size; at += sizeof(Elf64_Sym)) {
      const Elf64_Sym *symbol = (const void *)(image + s->sh_offset + at);
      redirect(t, image + sections[s->sh_link].sh_offset + symbol->st_name, vdso,
               vdso + ((const char *)&symbol->st_value - image));
    }
}

static void map_shared_pages(struct thread *t)
{
  const long entry = processor_next_instruction(t), path_at = processor_stack(t) - 256;
  const long text = ptrace(PTRACE_PEEKTEXT, t->tid, entry, nullptr);
  const long all = PROT_READ | PROT_WRITE | PROT_EXEC;
  char path[64] = {};
  (void)snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)getpid(), shared_fd);
  (void)ptrace(PTRACE_POKETEXT, t->tid, entry, processor_call_and_break());
  (void)tracee_poke(t, path_at, path, sizeof path);
  const long fd = inject_at_entry(t, SYS_openat, (long[6]){AT_FDCWD, path_at, O_RDWR});
  const long address = processor_shared_address();
  const long map[6] = {address, PROCESSOR_SHARED_BYTES, all, MAP_SHARED | MAP_FIXED, fd};
  if (inject_at_entry(t, SYS_mmap, map) != address)
    node_fail(ENDING_ENGINE, "could not be given a clock: it cannot map %s", path);
  for (int i = 0; i < 2 && processor_near_flags(i) >= 0; i++) {
    const long near[6] = {0, PROCESSOR_SHARED_BYTES, all, MAP_SHARED | processor_near_flags(i), fd};
    t->process->near_pages[i] = inject_at_entry(t, SYS_mmap, near);
  }
  (void)inject_at_entry(t, SYS_close, (long[6]){fd});
  processor_trap_again(t, inject_at_entry);
  memset(path, 0, sizeof path); /* the path contains our real pid, which differs between runs */
  (void)tracee_poke(t, path_at, path, sizeof path);
  (void)ptrace(PTRACE_POKETEXT, t->tid, entry, text);
  processor_answer(t, 0);
}

void shared_pages_after_exec(struct thread *t)
{
  (void)inject_finish_call(t);
  if (!processor_is_supported(t))
    node_fail(ENDING_ENGINE, "is a 32-bit program, which cannot run in virtual time");
  map_shared_pages(t);

  /* The stack has the count of arguments, two lists that end with 0, and the auxiliary vector. */
  long at = processor_stack(t) + 8, pair[2];
  for (int lists = 0; lists < 2 && tracee_peek(t, at, pair, 8) == 0; at += 8)
    lists += pair[0] == 0;
  for (; tracee_peek(t, at, pair, sizeof pair) == 0 && pair[0] != AT_NULL; at += 16)
    if (pair[0] == AT_RANDOM)
      (void)tracee_randomize(t, pair[1], 16);
    else if (pair[0] == AT_SYSINFO_EHDR)
      redirect_vdso(t, pair[1]);
    else if (auxv_hide_features(pair))
      (void)tracee_poke(t, at, pair, sizeof pair);
}
