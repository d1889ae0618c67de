/* processor.h for x86-64. */
#include "sim/supervisor/tracee/processor.h"

#include "base/hash.h"
#include "sim/supervisor/tracee/tracee.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#define SHARED_ADDRESS INT64_C(0x6f0000000000)

const struct processor_traits processor_traits = {
  .features = "flags\t\t: fpu tsc cx8 cmov mmx fxsr sse sse2 lm"};

long processor_shared_address(void)
{
  return SHARED_ADDRESS;
}

/* --- calls -------------------------------------------------------------- */

enum { JUMP_BYTES = 5, SYSCALL_BYTES = 2 };

/* In the table below, A to E stand for the first to fifth argument of the old call. */
enum { A = 0x10000, B, C, D, E, HERE = AT_FDCWD };

static const struct old_call {
  int number, successor;
  int args[6];
} old_calls[] = {
  {SYS_open, SYS_openat, {HERE, A, B, C}},
  {SYS_creat, SYS_openat, {HERE, A, O_CREAT | O_WRONLY | O_TRUNC, B}},
  {SYS_stat, SYS_newfstatat, {HERE, A, B}},
  {SYS_lstat, SYS_newfstatat, {HERE, A, B, AT_SYMLINK_NOFOLLOW}},
  {SYS_access, SYS_faccessat, {HERE, A, B}},
  {SYS_readlink, SYS_readlinkat, {HERE, A, B, C}},
  {SYS_mkdir, SYS_mkdirat, {HERE, A, B}},
  {SYS_mknod, SYS_mknodat, {HERE, A, B, C}},
  {SYS_rmdir, SYS_unlinkat, {HERE, A, AT_REMOVEDIR}},
  {SYS_unlink, SYS_unlinkat, {HERE, A}},
  {SYS_rename, SYS_renameat2, {HERE, A, HERE, B}},
  {SYS_renameat, SYS_renameat2, {A, B, C, D}},
  {SYS_link, SYS_linkat, {HERE, A, HERE, B}},
  {SYS_symlink, SYS_symlinkat, {A, HERE, B}},
  {SYS_chmod, SYS_fchmodat, {HERE, A, B}},
  {SYS_chown, SYS_fchownat, {HERE, A, B, C}},
  {SYS_lchown, SYS_fchownat, {HERE, A, B, C, AT_SYMLINK_NOFOLLOW}},
  {SYS_epoll_wait, SYS_epoll_pwait, {A, B, C, D}},
  {SYS_dup2, SYS_dup3, {A, B}},
  {SYS_pause, SYS_rt_sigsuspend, {}},
  {SYS_getpgrp, SYS_getpgid, {}},
  {SYS_signalfd, SYS_signalfd4, {A, B, C}},
  {SYS_inotify_init, SYS_inotify_init1, {}},
  /* The handlers of these look at is_old. */
  {SYS_poll, SYS_ppoll, {A, B, C}},                /* with milliseconds */
  {SYS_select, SYS_pselect6, {A, B, C, D, E}},     /* with a struct timeval */
  {SYS_alarm, SYS_setitimer, {0, A}},              /* with seconds */
  {SYS_time, SYS_gettimeofday, {A}},               /* with a time_t */
  {SYS_getdents, SYS_getdents64, {A, B, C}},       /* refused */
  {SYS_utime, SYS_utimensat, {HERE, A, B, 0, 1}},  /* the last is how many numbers a time has: */
  {SYS_utimes, SYS_utimensat, {HERE, A, B, 0, 2}}, /* seconds, and then microseconds */
  {SYS_futimesat, SYS_utimensat, {A, B, C, 0, 2}},
};

static const struct old_call *find_old(long number)
{
  for (size_t i = 0; i < COUNT(old_calls); i++)
    if (old_calls[i].number == number)
      return &old_calls[i];
  return nullptr;
}

uint32_t processor_architecture(void)
{
  return AUDIT_ARCH_X86_64;
}

long processor_successor(long number)
{
  const struct old_call *old = find_old(number);
  return old != nullptr ? old->successor : number;
}

void processor_read_call(struct thread *t)
{
  struct user_regs_struct *r = &t->registers;
  (void)ptrace(PTRACE_GETREGS, t->tid, nullptr, r);
  const long args[6] = {(long)r->rdi, (long)r->rsi, (long)r->rdx,
                        (long)r->r10, (long)r->r8,  (long)r->r9};
  const struct old_call *old = find_old((long)r->orig_rax);
  t->is_old = old != nullptr;
  t->number = old != nullptr ? old->successor : (long)r->orig_rax;
  for (int i = 0; i < 6; i++)
    if (old == nullptr)
      t->args[i] = args[i];
    else
      t->args[i] = old->args[i] >= A ? args[old->args[i] - A] : old->args[i];
}

void processor_set_call(const struct thread *t, long number, const long args[6])
{
  struct user_regs_struct r = t->registers;
  r.orig_rax = r.rax = (uint64_t)number;
  r.rdi = (uint64_t)args[0];
  r.rsi = (uint64_t)args[1];
  r.rdx = (uint64_t)args[2];
  r.r10 = (uint64_t)args[3];
  r.r8 = (uint64_t)args[4];
  r.r9 = (uint64_t)args[5];
  (void)ptrace(PTRACE_SETREGS, t->tid, nullptr, &r);
}

void processor_repeat_call(const struct thread *t)
{
  struct user_regs_struct r = t->registers;
  r.rip -= SYSCALL_BYTES;
  r.rax = r.orig_rax;
  r.orig_rax = UINT64_MAX;
  (void)ptrace(PTRACE_SETREGS, t->tid, nullptr, &r);
}

long processor_result(const struct thread *t)
{
  return ptrace(PTRACE_PEEKUSER, t->tid, offsetof(struct user_regs_struct, rax), nullptr);
}

void processor_answer(struct thread *t, long result)
{
  if (!t->has_run)
    /* Skip the call; after a call has run, a restart needs orig_rax. */
    t->registers.orig_rax = UINT64_MAX;
  t->registers.rax = (uint64_t)result;
  (void)ptrace(PTRACE_SETREGS, t->tid, nullptr, &t->registers);
}

uint64_t processor_hash_registers(const struct thread *t)
{
  struct user_regs_struct r = {};
  (void)ptrace(PTRACE_GETREGS, t->tid, nullptr, &r);
  return hash_bytes(&r, sizeof r, 0);
}

uint64_t processor_hash_vectors(const struct thread *t)
{
  static char state[16 << 10];
  struct iovec room = {state, sizeof state};
  if (ptrace(PTRACE_GETREGSET, t->tid, (long)NT_X86_XSTATE, &room) != 0)
    (void)ptrace(PTRACE_GETFPREGS, t->tid, nullptr, state);
  return hash_bytes(state, sizeof state, 0);
}

int processor_emulate_step(const struct thread *t)
{
  (void)t;
  return 0;
}

long processor_child_tid(const struct thread *t)
{
  return t->args[3];
}

/* --- a new program ------------------------------------------------------ */

bool processor_is_supported(const struct thread *t)
{
  return t->registers.cs == 0x33; /* the segment of 64-bit code */
}

long processor_next_instruction(const struct thread *t)
{
  return (long)t->registers.rip;
}

long processor_stack(const struct thread *t)
{
  return (long)t->registers.rsp;
}

long processor_call_and_break(void)
{
  return 0xcc050f; /* syscall; int3 */
}

/* The functions of the vDSO. They are copied into the program, so they are in assembly: no option
 * of the compiler can make them refer to anything else.
 *
 * A reading of the clock takes 1013 ns. Runtimes such as .NET repeat a measurement until it has
 * taken a microsecond, and computing takes no time. After 200 readings without a stop the thread
 * spins on the clock, and the next one yields. */
static_assert(offsetof(struct clock, wall_offset) == 8 && offsetof(struct clock, reads) == 16 &&
                offsetof(struct clock, readings) == 24 &&
                offsetof(struct clock, wall_readings) == 32 && UPTIME == 1000000000000 &&
                SYS_sched_yield == 24 && PROCESSOR_CLOCK_AT == 4096,
              "the assembly has these numbers");
static_assert(PROCESSOR_SHORTCUTS_AT == 12288 && offsetof(struct shortcuts, saved) == 32 &&
                offsetof(struct shortcuts, waiters) == 80 &&
                offsetof(struct shortcuts, output) == 592 && SHORTCUTS_OUTPUT_BYTES == 4096 &&
                offsetof(struct shortcuts, short_sleeps) == 8784 && PROCESSOR_SLEEP_NS == 20000 &&
                offsetof(struct shortcuts, quick_reads) == 8792 && NODE_QUICK_FDS == 1024 &&
                SHORTCUTS_POLLS == 8 && SHARED_ADDRESS == 0x6f0000000000 &&
                PROCESSOR_SHORTCUTS_AT + sizeof(struct shortcuts) <= PROCESSOR_SHARED_BYTES,
              "and these");
__asm__(".pushsection .rodata\n"
        "guest_start:\n"
        /* Takes the clock's id in ecx. Returns seconds in rax, and nanoseconds in rdx. */
        "guest_now:\n"
        "  lea guest_start+4096(%rip), %r8\n"
        "  mov %ecx, %r9d\n"
        "  incq 16(%r8)\n"
        "  cmpq $200, 16(%r8)\n"
        "  jle 1f\n"
        "  mov $24, %eax\n"
        "  syscall\n"
        "1:addq $1013, (%r8)\n"
        "  incq 24(%r8)\n"
        "  movabs $1000000000000, %rax\n"
        "  test %r9d, %r9d\n" /* CLOCK_REALTIME */
        "  je 3f\n"
        "  cmp $5, %r9d\n" /* CLOCK_REALTIME_COARSE */
        "  jne 2f\n"
        "3:incq 32(%r8)\n"
        "  mov 8(%r8), %rax\n"
        "2:add (%r8), %rax\n"
        "  mov $1000000000, %ecx\n"
        "  cqo\n"
        "  idiv %rcx\n"
        "  ret\n"

        "guest_clock_gettime:\n" /* the kernel's call has the clocks from 8 on, and those of */
        "  cmp $7, %edi\n"       /* processor time, which are 2 and 3 */
        "  ja 1f\n"
        "  lea -2(%rdi), %eax\n"
        "  cmp $1, %eax\n"
        "  ja 2f\n"
        "1:mov $228, %eax\n"
        "  syscall\n"
        "  ret\n"
        "2:\n"
        "  mov %edi, %ecx\n"
        "  call guest_now\n"
        "  mov %rax, (%rsi)\n"
        "  mov %rdx, 8(%rsi)\n"
        "  xor %eax, %eax\n"
        "  ret\n"

        "guest_clock_getres:\n"
        "  cmp $7, %edi\n"
        "  jbe 2f\n"
        "  mov $229, %eax\n"
        "  syscall\n"
        "  ret\n"
        "2:\n"
        "  test %rsi, %rsi\n"
        "  je 1f\n"
        "  movq $0, (%rsi)\n"
        "  movq $1, 8(%rsi)\n"
        "1:xor %eax, %eax\n"
        "  ret\n"

        "guest_gettimeofday:\n"
        "  xor %ecx, %ecx\n"
        "  call guest_now\n"
        "  test %rdi, %rdi\n"
        "  je 1f\n"
        "  mov %rax, (%rdi)\n"
        "  mov %edx, %eax\n"
        "  xor %edx, %edx\n"
        "  mov $1000, %ecx\n"
        "  div %ecx\n"
        "  mov %rax, 8(%rdi)\n"
        "1:test %rsi, %rsi\n"
        "  je 2f\n"
        "  movq $0, (%rsi)\n"
        "2:xor %eax, %eax\n"
        "  ret\n"

        "guest_time:\n"
        "  xor %ecx, %ecx\n"
        "  call guest_now\n"
        "  test %rdi, %rdi\n"
        "  je 1f\n"
        "  mov %rax, (%rdi)\n"
        "1:ret\n"

        "guest_getcpu:\n"
        "  xor %eax, %eax\n"
        "  test %rdi, %rdi\n"
        "  je 1f\n"
        "  mov %eax, (%rdi)\n"
        "1:test %rsi, %rsi\n"
        "  je 2f\n"
        "  mov %eax, (%rsi)\n"
        "2:ret\n"

        "guest_getrandom:\n"
        "  mov $-38, %rax\n" /* ENOSYS, so that the program makes the system call */
        "  ret\n"

        /* On entry, the registers are set up for a system call, and rcx has the address of its
         * syscall instruction. Like that instruction, this code changes only rax, rcx and r11, and
         * does not touch the stack. */
        "guest_shortcut:\n"
        "  lea guest_start+12288(%rip), %r11\n"
        "  cmpq $0, (%r11)\n"
        "  jle 8f\n"
        "  cmp $39, %rax\n" /* getpid */
        "  cmove 8(%r11), %rax\n"
        "  je 9f\n"
        "  cmp $186, %rax\n" /* gettid */
        "  cmove 16(%r11), %rax\n"
        "  je 9f\n"
        "  cmp $1, %rax\n" /* write */
        "  je 1f\n"
        "  cmp $35, %rax\n" /* nanosleep */
        "  je 5f\n"
        "  test %rax, %rax\n" /* read */
        "  je 10f\n"
        "  cmp $281, %rax\n" /* epoll_pwait */
        "  je 11f\n"
        "  cmp $202, %rax\n" /* futex */
        "  jne 8f\n"
        "  cmp $129, %esi\n" /* FUTEX_WAKE_PRIVATE */
        "  jne 8f\n"
        "  testb $1, 24(%r11)\n"
        "  je 8f\n"
        "  mov %rcx, 32(%r11)\n"
        "  xor %eax, %eax\n" /* counts those that wake */
        "  xor %ecx, %ecx\n"
        "2:cmpq $0, 80(%r11,%rcx,8)\n"
        "  je 4f\n"
        "  cmp %rdi, 80(%r11,%rcx,8)\n"
        "  jne 3f\n"
        "  bts %rcx, 56(%r11)\n"
        "  jc 3f\n"
        "  inc %eax\n"
        "  cmp %edx, %eax\n"
        "  jge 4f\n"
        "3:inc %ecx\n"
        "  jmp 2b\n"
        "4:mov 32(%r11), %rcx\n"
        "  jmp 9f\n"

        "5:cmpq $0, 8784(%r11)\n"
        "  jle 8f\n"
        "  cmpq $0, 56(%r11)\n"
        "  jne 8f\n"
        "  cmpq $0, (%rdi)\n"
        "  jne 8f\n"
        "  cmpq $20000, 8(%rdi)\n"
        "  jne 8f\n"
        "  decq 8784(%r11)\n"
        "  addq $20000, guest_start+4096(%rip)\n"
        "  xor %eax, %eax\n"
        "  jmp 9f\n"

        "1:lea -1(%rdi), %eax\n" /* the stream */
        "  cmp $1, %eax\n"
        "  ja 7f\n"
        "  btl %edi, 24(%r11)\n"
        "  jnc 7f\n"
        "  cmp $4096, %rdx\n"
        "  ja 7f\n"
        "  mov %rcx, 32(%r11)\n"
        "  mov 64(%r11,%rax,8), %rcx\n"
        "  add %rdx, %rcx\n"
        "  cmp $4096, %rcx\n"
        "  ja 6f\n"
        "  mov %rcx, 64(%r11,%rax,8)\n"
        "  mov %rdi, 40(%r11)\n"
        "  mov %rsi, 48(%r11)\n"
        "  shl $12, %eax\n"
        "  sub %rdx, %rcx\n"
        "  lea 592(%r11,%rax), %rdi\n"
        "  add %rcx, %rdi\n"
        "  mov %rdx, %rcx\n"
        "  rep movsb\n"
        "  mov 32(%r11), %rcx\n"
        "  mov 40(%r11), %rdi\n"
        "  mov 48(%r11), %rsi\n"
        "  mov %rdx, %rax\n"
        "  jmp 9f\n"

        "10:cmp $1024, %rdi\n"
        "  jae 8f\n"
        "  bt %rdi, 8792(%r11)\n"
        "  jnc 8f\n"
        "  jmp 12f\n"
        "11:testb $8, 24(%r11)\n"
        "  je 8f\n"
        "  test %r10d, %r10d\n" /* the time-out */
        "  jne 8f\n"
        "  test %r8, %r8\n" /* a mask of signals */
        "  jne 8f\n"
        "12:mov %rcx, 32(%r11)\n" /* the filter knows only the pages at SHARED_ADDRESS */
        "  movabs $0x6f0000000000+13f-guest_start, %rcx\n"
        "  jmp *%rcx\n"
        "13:syscall\n"
        "guest_after_call:\n"
        "  lea guest_start+12288(%rip), %r11\n"
        "  mov 32(%r11), %rcx\n"
        "  jmp 9f\n"

        "6:mov 32(%r11), %rcx\n"
        "7:mov $1, %eax\n"
        "8:jmp *%rcx\n" /* makes the call after all */
        "9:decq (%r11)\n"
        "  add $2, %rcx\n"
        "  jmp *%rcx\n"
        "guest_end:\n"
        ".org guest_start+1024\n" /* fails if the code reaches FIRST_STUB */
        ".popsection\n");

#define GUEST [[gnu::visibility("hidden")]] extern const char
GUEST guest_start[], guest_clock_gettime[], guest_clock_getres[], guest_gettimeofday[],
  guest_time[], guest_getcpu[], guest_getrandom[], guest_shortcut[], guest_after_call[],
  guest_end[];

static long offset_of(const char *label)
{
  return (long)((uintptr_t)label - (uintptr_t)guest_start);
}

struct slice processor_code(void)
{
  return (struct slice){guest_start, (size_t)offset_of(guest_end)};
}

uint64_t processor_direct_call(void)
{
  return (uint64_t)(SHARED_ADDRESS + offset_of(guest_after_call));
}

long processor_function(const char *symbol)
{
  static const struct {
    const char *name, *code;
  } functions[] = {{"clock_gettime", guest_clock_gettime},
                   {"clock_getres", guest_clock_getres},
                   {"gettimeofday", guest_gettimeofday},
                   {"time", guest_time},
                   {"getcpu", guest_getcpu},
                   {"getrandom", guest_getrandom}};
  const char *name = strncmp(symbol, "__vdso_", 7) == 0 ? symbol + 7 : symbol;
  for (size_t i = 0; i < COUNT(functions); i++)
    if (strcmp(name, functions[i].name) == 0)
      return offset_of(functions[i].code);
  return -1;
}

/* --- shortcuts ---------------------------------------------------------- */

enum { FIRST_STUB = 1024, STUB_BYTES = 32 };

long processor_near_flags(int which)
{
  return which == 0 ? 0 : MAP_32BIT;
}

/* Returns how many bytes before a syscall instruction can be moved to a stub, or 0. `code` has the
 * eight bytes that end with the syscall instruction. */
static size_t movable_bytes(const unsigned char code[8], long number)
{
  const unsigned char set_number[] = {0xb8, (unsigned char)number, (unsigned char)(number >> 8), 0,
                                      0};                             /* mov $number, %eax */
  const unsigned char of_libc[] = {0x4c, 0x8b, 0x4c, 0x24, 0x08};     /* mov 8(%rsp), %r9 */
  const unsigned char of_go[] = {0x48, 0x89, 0xce, 0x48, 0x89, 0xdf}; /* two more moves */
  if (code[6] != 0x0f || code[7] != 0x05)
    return 0;
  if ((memcmp(code + 1, set_number, 5) == 0 && code[0] != 0x41) ||
      memcmp(code + 1, of_libc, 5) == 0)
    return 5;
  return memcmp(code, of_go, 6) == 0 ? 6 : 0;
}

static void put_jump(unsigned char *at, long distance)
{
  const int32_t from_end = (int32_t)(distance - JUMP_BYTES);
  at[0] = 0xe9;
  memcpy(at + 1, &from_end, sizeof from_end);
}

/* Finds or writes the code that runs the moved bytes and takes the shortcut. Returns its offset, or
 * 0 if the page is full. */
static long place_stub(char *shared, const unsigned char *moved, size_t count, long call)
{
  unsigned char stub[STUB_BYTES] = {};
  memcpy(stub, moved, count);
  stub[count] = 0x48; /* movabs $call, %rcx */
  stub[count + 1] = 0xb9;
  memcpy(stub + count + 2, &call, sizeof call);
  const size_t jump = count + 2 + sizeof call;
  for (long at = FIRST_STUB; at < PROCESSOR_CLOCK_AT; at += STUB_BYTES) {
    put_jump(stub + jump, offset_of(guest_shortcut) - at - (long)jump);
    if (shared[at] == 0)
      memcpy(shared + at, stub, sizeof stub);
    if (memcmp(shared + at, stub, sizeof stub) == 0)
      return at;
  }
  return 0;
}

/* The syscall instruction itself is not overwritten, since other threads may be stopped in it, and
 * other code may jump to it. */
void processor_patch(const struct thread *t, char *shared)
{
  const long end = (long)t->registers.rip, call = end - SYSCALL_BYTES;
  unsigned char code[8];
  const size_t count =
    tracee_peek(t, end - 8, code, sizeof code) == 0 ? movable_bytes(code, t->number) : 0;
  unsigned char *moved = code + 8 - SYSCALL_BYTES - count;
  for (int i = 0; i < 2 && count > 0; i++) {
    const long pages = t->process->near_pages[i], distance = pages - (call - (long)count);
    if (pages <= 0 || labs(distance) > INT32_MAX - PROCESSOR_SHARED_BYTES)
      continue;
    const long stub = place_stub(shared, moved, count, call);
    long word;
    put_jump(moved, distance + stub);
    memcpy(&word, code, sizeof word);
    if (stub != 0)
      (void)ptrace(PTRACE_POKETEXT, t->tid, end - 8, word);
    return;
  }
}

/* --- instructions ------------------------------------------------------- */

/* rdrand cannot be trapped. But programs first check for it with cpuid, and some processors can
 * trap cpuid. */
static int traps_cpuid;

int processor_trap_instructions(void)
{
  traps_cpuid = syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0) == 0;
  return prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
}

bool processor_can_trap_counter(void)
{
  return true;
}

void processor_trap_again(struct thread *t, long (*inject)(struct thread *, long, const long[6]))
{
  if (traps_cpuid)
    (void)inject(t, SYS_arch_prctl, (long[6]){ARCH_SET_CPUID, 0});
}

/* Corrupts the names of processor vendors in a range of code, so that the code recognizes no
 * vendor. Searching for the names works whichever register the code compares them with. */
static void hide_vendors(const struct thread *t, long start, size_t count)
{
  static const char *const checks[] = {"Genu", "Auth", "Hygo"};
  char *code = node_need(malloc(count));
  const size_t end = tracee_peek(t, start, code, count) == 0 ? count : 0;
  for (size_t i = 0; i < COUNT(checks); i++)
    for (char *at = code; (at = memmem(at, end - (size_t)(at - code), checks[i], 4)) != nullptr;
         at++) {
      const long address = start + (at - code);
      const long word = ptrace(PTRACE_PEEKTEXT, t->tid, address, nullptr);
      (void)ptrace(PTRACE_POKETEXT, t->tid, address, word ^ 1);
    }
  free(code);
}

static int hide_in_library(const struct mapping *m, void *thread)
{
  if (m->is_executable && strstr(m->path, "/libstdc++.so") != nullptr)
    hide_vendors(*(const struct thread **)thread, m->start, (size_t)(m->end - m->start));
  return 0;
}

/* std::random_device of GCC's library takes the processor's bits if it knows the vendor, and
 * otherwise asks the kernel. */
void processor_hide_random_bits(const struct thread *t)
{
  (void)tracee_visit_mappings(t->process, hide_in_library, &t);
}

/* Runs cpuid for the thread, but hides the random-number instructions, transactional memory and the
 * number of the core. */
static void emulate_cpuid(struct user_regs_struct *r)
{
  const unsigned leaf = (unsigned)r->rax, subleaf = (unsigned)r->rcx;
  unsigned a, b, c, d;
  (void)syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1);
  __asm__ volatile("cpuid" : "=a"(a), "=b"(b), "=c"(c), "=d"(d) : "a"(leaf), "c"(subleaf));
  (void)syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0);
  if (leaf == 1) {
    b &= 0xffffff;
    c &= ~(unsigned)bit_RDRND;
  } else if (leaf == 7 && subleaf == 0) {
    b &= ~(unsigned)(bit_RDSEED | bit_RTM);
    c &= ~(unsigned)bit_RDPID;
  } else if (leaf == 0xb || leaf == 0x1f) {
    d = 0;
  } else if (leaf == 0x8000001e) {
    a = 0;
    b &= ~0xffu;
  }
  r->rax = a;
  r->rbx = b;
  r->rcx = c;
  r->rdx = d;
}

static void emulate_rdtsc(struct user_regs_struct *r)
{
  node.clock->now += US;
  const uint64_t ticks = (uint64_t)(UPTIME + node.clock->now);
  r->rax = (uint32_t)ticks;
  r->rdx = ticks >> 32;
}

int processor_emulate(struct thread *t)
{
  struct user_regs_struct *r = &t->registers;
  unsigned char code[3];
  (void)ptrace(PTRACE_GETREGS, t->tid, nullptr, r);
  if (tracee_peek(t, (long)r->rip, code, sizeof code) != 0 || code[0] != 0x0f)
    return 0;
  if (code[1] == 0x31) {
    emulate_rdtsc(r);
  } else if (code[1] == 0x01 && code[2] == 0xf9) { /* rdtscp */
    emulate_rdtsc(r);
    r->rcx = 0;
    r->rip++;
  } else if (code[1] == 0xa2) {
    emulate_cpuid(r);
  } else {
    return 0;
  }
  r->rip += 2;
  (void)ptrace(PTRACE_SETREGS, t->tid, nullptr, r);
  return 1;
}
