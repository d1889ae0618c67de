/* processor.h for arm64. It has no shortcuts, so each call that we handle is a stop. */
#include "sim/supervisor/tracee/processor.h"

#include "base/hash.h"
#include "sim/supervisor/tracee/tracee.h"

#include <elf.h>
#include <linux/audit.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>

/* Bits of AT_HWCAP and AT_HWCAP2. Older headers lack some. */
#define HAS_ID_REGISTERS (UINT64_C(1) << 11)
#define HAS_SIGNED_POINTERS (UINT64_C(3) << 30)
#define HAS_RANDOM_REGISTER (UINT64_C(1) << 16)
#define HAS_MEMORY_TAGS (UINT64_C(1) << 18 | UINT64_C(1) << 22)

/* The random-number register RNDR cannot be trapped, but programs check for that feature first, so
 * we hide the feature. We hide the ID registers too, since they would reveal RNDR and the model of
 * the core. Pointer authentication and memory tags are hidden because they use random values. */
const struct processor_traits processor_traits = {
  .features = "Features\t: fp asimd",
  .hidden_hwcap = HAS_ID_REGISTERS | HAS_SIGNED_POINTERS,
  .hidden_hwcap2 = HAS_RANDOM_REGISTER | HAS_MEMORY_TAGS,
  .needs_smaps = 1, /* Redis looks there for a bug of old kernels */
  .thread_pointer_set = NT_ARM_TLS};

/* Some kernels have only 39 or 42 bits of addresses. Our own stack is near their end. */
long processor_shared_address(void)
{
  const long high = 0x6f0000000000, low = 0x6f00000000;
  return (long)__builtin_frame_address(0) > high ? high : low;
}

/* --- registers ---------------------------------------------------------- */

enum { INSTRUCTION_BYTES = 4, NO_CALL = -1, ZERO_OR_STACK = 31 };

/* Reads a register set of the thread. Returns the number of bytes read, or 0 on an error. */
static size_t read_set(const struct thread *t, long set, void *to, size_t count)
{
  struct iovec room = {to, count};
  return ptrace(PTRACE_GETREGSET, t->tid, set, &room) == 0 ? room.iov_len : 0;
}

static struct user_regs_struct read_registers(const struct thread *t)
{
  struct user_regs_struct r = {};
  (void)read_set(t, NT_PRSTATUS, &r, sizeof r);
  return r;
}

static void write_registers(const struct thread *t, struct user_regs_struct *r)
{
  struct iovec all = {r, sizeof *r};
  (void)ptrace(PTRACE_SETREGSET, t->tid, (long)NT_PRSTATUS, &all);
}

/* Sets the number of the call. Writing x8 is not enough, since the kernel has copied the number
 * from x8 before the stop. */
static void write_number(const struct thread *t, int number)
{
  struct iovec one = {&number, sizeof number};
  (void)ptrace(PTRACE_SETREGSET, t->tid, (long)NT_ARM_SYSTEM_CALL, &one);
}

uint64_t processor_hash_registers(const struct thread *t)
{
  struct user_regs_struct r = read_registers(t);
  r.pstate &= 0xf0000000; /* keep only the flags; other bits depend on how the thread stopped */
  return hash_bytes(&r, sizeof r, 0);
}

uint64_t processor_hash_vectors(const struct thread *t)
{
  static char state[16 << 10];
  size_t count = read_set(t, NT_ARM_SVE, state, sizeof state);
  if (count == 0)
    count = read_set(t, NT_PRFPREG, state, sizeof state);
  return hash_bytes(state, count, 0);
}

/* --- calls -------------------------------------------------------------- */

uint32_t processor_architecture(void)
{
  return AUDIT_ARCH_AARCH64;
}

long processor_successor(long number)
{
  return number == SYS_renameat ? SYS_renameat2 : number;
}

void processor_read_call(struct thread *t)
{
  t->registers = read_registers(t);
  const long number = (int)t->registers.regs[8];
  memcpy(t->args, t->registers.regs, sizeof t->args);
  t->number = processor_successor(number);
  t->is_old = t->number != number;
  if (t->is_old)
    t->args[4] = 0; /* the flags of renameat2 */
}

void processor_set_call(const struct thread *t, long number, const long args[6])
{
  struct user_regs_struct r = t->registers;
  memcpy(r.regs, args, sizeof t->args);
  r.regs[8] = (uint64_t)number;
  write_registers(t, &r);
  write_number(t, (int)number);
}

void processor_repeat_call(const struct thread *t)
{
  struct user_regs_struct r = t->registers;
  r.pc -= INSTRUCTION_BYTES;
  write_registers(t, &r);
  write_number(t, NO_CALL);
}

long processor_result(const struct thread *t)
{
  return (long)read_registers(t).regs[0];
}

void processor_answer(struct thread *t, long result)
{
  struct user_regs_struct r = t->registers;
  if (!t->has_run)
    write_number(t, NO_CALL);
  r.regs[0] = (uint64_t)result;
  write_registers(t, &r);
}

long processor_child_tid(const struct thread *t)
{
  return t->args[4];
}

/* --- a new program ------------------------------------------------------ */

/* A 32-bit program has a smaller set of registers. */
bool processor_is_supported(const struct thread *t)
{
  struct user_regs_struct r = {};
  return read_set(t, NT_PRSTATUS, &r, sizeof r) == sizeof r;
}

long processor_next_instruction(const struct thread *t)
{
  return (long)t->registers.pc;
}

long processor_stack(const struct thread *t)
{
  return (long)t->registers.sp;
}

long processor_call_and_break(void)
{
  return (long)0xd4200000d4000001; /* svc 0; brk 0 */
}

/* The functions of the vDSO. They keep time as those of x86_64.c do, and use no stack. */
static_assert(PROCESSOR_CLOCK_AT == 4096 && offsetof(struct clock, wall_offset) == 8 &&
                offsetof(struct clock, reads) == 16 && offsetof(struct clock, readings) == 24 &&
                offsetof(struct clock, wall_readings) == 32 && UPTIME == 1000000000000 &&
                SYS_clock_gettime == 113 && SYS_clock_getres == 114 && SYS_sched_yield == 124,
              "the assembly has these numbers");
__asm__(".pushsection .rodata\n"
        ".balign 8\n"
        "guest_start:\n"
        ".Luptime: .quad 1000000000000\n"
        ".Lsecond: .quad 1000000000\n"

        /* Takes the clock's id in w9. Jumps to x15 with seconds in x10, and nanoseconds in x11. */
        ".Lnow:\n"
        "  adr x12, .Luptime\n"
        "  add x12, x12, 4096\n"
        "  ldr x10, [x12, 16]\n"
        "  add x10, x10, 1\n"
        "  str x10, [x12, 16]\n"
        "  cmp x10, 200\n"
        "  b.le 1f\n"
        "  mov x13, x0\n"
        "  mov x8, 124\n"
        "  svc 0\n"
        "  mov x0, x13\n"
        "1:ldp x10, x11, [x12]\n"
        "  add x10, x10, 1013\n"
        "  str x10, [x12]\n"
        "  ldr x13, [x12, 24]\n"
        "  add x13, x13, 1\n"
        "  str x13, [x12, 24]\n"
        "  cbz w9, 3f\n" /* CLOCK_REALTIME */
        "  cmp w9, 5\n"  /* CLOCK_REALTIME_COARSE */
        "  b.eq 3f\n"
        "  ldr x11, .Luptime\n"
        "  b 2f\n"
        "3:ldr x13, [x12, 32]\n"
        "  add x13, x13, 1\n"
        "  str x13, [x12, 32]\n"
        "2:add x11, x11, x10\n"
        "  ldr x13, .Lsecond\n"
        "  sdiv x10, x11, x13\n"
        "  msub x11, x10, x13, x11\n"
        "  br x15\n"

        "guest_clock_gettime:\n" /* the kernel's call has the clocks from 8 on, and those of */
        "  cmp w0, 7\n"          /* processor time, which are 2 and 3 */
        "  b.hi 1f\n"
        "  sub w9, w0, 2\n"
        "  cmp w9, 1\n"
        "  b.hi 2f\n"
        "1:mov x8, 113\n"
        "  svc 0\n"
        "  ret\n"
        "2:mov w9, w0\n"
        "  adr x15, 3f\n"
        "  b .Lnow\n"
        "3:stp x10, x11, [x1]\n"
        "  mov x0, 0\n"
        "  ret\n"

        "guest_clock_getres:\n"
        "  mov x8, 114\n"
        "  svc 0\n"
        "  ret\n"

        "guest_gettimeofday:\n"
        "  mov w9, 0\n"
        "  adr x15, 1f\n"
        "  b .Lnow\n"
        "1:cbz x0, 2f\n"
        "  mov x13, 1000\n"
        "  udiv x11, x11, x13\n"
        "  stp x10, x11, [x0]\n"
        "2:cbz x1, 3f\n"
        "  str xzr, [x1]\n"
        "3:mov x0, 0\n"
        "  ret\n"

        "guest_getrandom:\n"
        "  mov x0, -38\n" /* ENOSYS, so that the program makes the system call */
        "  ret\n"
        "guest_end:\n"
        ".popsection\n");

[[gnu::visibility("hidden")]] extern const char guest_start[], guest_clock_gettime[],
  guest_clock_getres[], guest_gettimeofday[], guest_getrandom[], guest_end[];

struct slice processor_code(void)
{
  return (struct slice){guest_start, (uintptr_t)guest_end - (uintptr_t)guest_start};
}

long processor_function(const char *symbol)
{
  static const struct {
    const char *name, *code;
  } functions[] = {{"__kernel_clock_gettime", guest_clock_gettime},
                   {"__kernel_clock_getres", guest_clock_getres},
                   {"__kernel_gettimeofday", guest_gettimeofday},
                   {"__kernel_getrandom", guest_getrandom}};
  for (size_t i = 0; i < COUNT(functions); i++)
    if (strcmp(symbol, functions[i].name) == 0)
      return (long)((uintptr_t)functions[i].code - (uintptr_t)guest_start);
  return -1;
}

/* --- no shortcuts ------------------------------------------------------- */

uint64_t processor_direct_call(void)
{
  return 0;
}

long processor_near_flags(int which)
{
  (void)which;
  return -1;
}

// NOLINTNEXTLINE(readability-non-const-parameter): other processors write there
void processor_patch(const struct thread *t, char *shared)
{
  (void)t;
  (void)shared;
}

/* --- instructions ------------------------------------------------------- */

/* On arm64 no trap survives exec, so processor_trap_again sets the traps. */
int processor_trap_instructions(void)
{
  return 0;
}

bool processor_can_trap_counter(void)
{
  int mode;
  return prctl(PR_GET_TSC, &mode) == 0;
}

/* Compilers sign return addresses without asking for that feature, and exec draws random keys. With
 * the keys turned off, those instructions do nothing. */
void processor_trap_again(struct thread *t, long (*inject)(struct thread *, long, const long[6]))
{
  enum { SET_ENABLED_KEYS = 60, ADDRESS_KEYS = 15 }; /* PR_PAC_.., from Linux 5.13 on */
  (void)inject(t, SYS_prctl, (long[6]){PR_SET_TSC, PR_TSC_SIGSEGV});
  (void)inject(t, SYS_prctl, (long[6]){SET_ENABLED_KEYS, ADDRESS_KEYS, 0});
}

/* There is nothing to do, since the auxiliary vector already hides the feature. */
void processor_hide_random_bits(const struct thread *t)
{
  (void)t;
}

/* Returns the thread's next instruction. If it cannot be read, returns 0, which is not a valid
 * instruction. */
static uint32_t fetch(const struct thread *t, const struct user_regs_struct *r)
{
  uint32_t code;
  return tracee_peek(t, (long)r->pc, &code, sizeof code) == 0 ? code : 0;
}

/* Completes an emulated instruction: stores `result` in register `to`, and advances the pc. */
static void finish(const struct thread *t, struct user_regs_struct *r, uint32_t to, int64_t result)
{
  if (to != ZERO_OR_STACK)
    r->regs[to] = (uint64_t)result;
  r->pc += INSTRUCTION_BYTES;
  write_registers(t, r);
}

/* Emulates reads of the counter, which counts the nanoseconds of the monotonic clock. */
int processor_emulate(struct thread *t)
{
  struct user_regs_struct r = read_registers(t);
  const uint32_t code = fetch(t, &r);
  switch (code & ~31u) {
  case 0xd53be000: /* mrs cntfrq_el0 */
    finish(t, &r, code & 31, SECOND);
    return 1;
  case 0xd53be040: /* mrs cntvct_el0 */
  case 0xd53be0c0: /* mrs cntvctss_el0 */
    node.clock->now += US;
    finish(t, &r, code & 31, UPTIME + node.clock->now);
    return 1;
  default:
    return 0;
  }
}

/* An exclusive load or store has these bits. It moves Rt, and for a pair Rt2, at the address in Rn.
 * A store that succeeds sets Rs to 0.
 *
 *   31   29      22   21   20 15      14  9  4
 *   size 0010000 load pair Rs ordered Rt2 Rn Rt */
enum { IS_LOAD = 1 << 22, IS_PAIR = 1 << 21 };

static bool is_exclusive(uint32_t code)
{
  const bool is_compare_and_swap = (code & IS_PAIR) != 0 && code >> 31 == 0;
  return (code & 0x3f800000) == 0x08000000 && !is_compare_and_swap;
}

/* Performs the exclusive store `code` for the thread. Returns 0, or -EFAULT. */
static int store(const struct thread *t, const struct user_regs_struct *r, uint32_t code)
{
  const size_t size = (size_t)1 << (code >> 30), count = code & IS_PAIR ? 2 : 1;
  const uint32_t sources[2] = {code & 31, code >> 10 & 31}, base = code >> 5 & 31;
  char bytes[16] = {};
  for (size_t i = 0; i < count; i++)
    if (sources[i] != ZERO_OR_STACK)
      memcpy(bytes + i * size, &r->regs[sources[i]], size);
  return tracee_poke(t, (long)(base == ZERO_OR_STACK ? r->sp : r->regs[base]), bytes, count * size);
}

/* An exclusive store fails after any stop, so a stepped thread would retry an atomic operation for
 * ever. We make the store ourselves, if no thread was resumed since the load. */
int processor_emulate_step(const struct thread *t)
{
  static uint64_t loaded_at; /* node.resumes at the last exclusive load, or 0 */
  struct user_regs_struct r = read_registers(t);
  const uint32_t code = fetch(t, &r);
  if (!is_exclusive(code))
    return 0;
  if (code & IS_LOAD) {
    loaded_at = node.resumes;
    return 0;
  }
  const bool has_stored = loaded_at == node.resumes && store(t, &r, code) == 0;
  loaded_at = 0;
  if (has_stored)
    finish(t, &r, code >> 16 & 31, 0);
  return has_stored;
}
