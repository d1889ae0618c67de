/* Writes to stderr what a program can learn from an arm64 processor without a system call. */
#include <stdio.h>
#include <sys/auxv.h>
#include <unistd.h>

static unsigned long read_counter(void)
{
  unsigned long ticks;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
}

static unsigned long from_proc(unsigned long type)
{
  unsigned long entry[2] = {0};
  FILE *file = fopen("/proc/self/auxv", "r");
  if (file == NULL)
    _exit(1);
  while (fread(entry, sizeof entry, 1, file) == 1 && entry[0] != type) {
  }
  (void)fclose(file);
  return entry[1];
}

/* A signature has few bits, so it may be 0 for one pointer. */
static int signs_pointers(void)
{
  for (unsigned long pointer = 0; pointer < 64; pointer++) {
    unsigned long result;
    __asm__ volatile("mov x17, %1; hint 8; mov %0, x17" /* pacia1716 */
                     : "=r"(result)
                     : "r"(pointer)
                     : "x17");
    if (result != pointer)
      return 1;
  }
  return 0;
}

int main(void)
{
  unsigned long rate;
  __asm__ volatile("mrs %0, cntfrq_el0" : "=r"(rate));
  const unsigned long start = read_counter();
  (void)usleep(250000);
  (void)fprintf(stderr, "counter %lu, slept %lu ms\n", start,
                (read_counter() - start) * 1000 / rate);
  (void)fprintf(stderr, "rndr %d, in /proc %d, id registers %d, signed pointers %d\n",
                (getauxval(AT_HWCAP2) & HWCAP2_RNG) != 0, (from_proc(AT_HWCAP2) & HWCAP2_RNG) != 0,
                (getauxval(AT_HWCAP) & HWCAP_CPUID) != 0, signs_pointers());
  return 0;
}
