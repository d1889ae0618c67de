#include "sim/supervisor/main/placement.h"

#include "sim/supervisor/tracee/node.h"

#include <sched.h>

static int home = -1;

void placement_follow(int processor)
{
  cpu_set_t one;
  if (processor == home || processor < 0 || processor >= CPU_SETSIZE)
    return;
  home = processor;
  CPU_ZERO(&one);
  CPU_SET((size_t)processor, &one);
  for (int i = 0; i < node.thread_count; i++)
    (void)sched_setaffinity(node.threads[i]->tid, sizeof one, &one);
  (void)sched_setaffinity(0, sizeof one, &one);
}
