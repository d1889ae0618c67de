#include "sim/supervisor/tracee/auxv.h"

#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/tracee.h"

#include <elf.h>

bool auxv_is_real(void)
{
  return processor_traits.hidden_hwcap == 0 && processor_traits.hidden_hwcap2 == 0;
}

int auxv_hide_features(long entry[2])
{
  const long before = entry[1];
  if (entry[0] == AT_HWCAP)
    entry[1] &= ~(long)processor_traits.hidden_hwcap;
  else if (entry[0] == AT_HWCAP2)
    entry[1] &= ~(long)processor_traits.hidden_hwcap2;
  return entry[1] != before;
}

size_t auxv_read(const struct thread *t, long vector[AUXV_ENTRIES][2])
{
  const size_t size = tracee_read_fact(t, "auxv", vector, AUXV_ENTRIES * sizeof *vector);
  for (size_t i = 0; i < size / sizeof *vector; i++)
    (void)auxv_hide_features(vector[i]);
  return size;
}
