#include "sim/supervisor/main/restarts.h"

#include "sim/supervisor/scheduler/threads.h"
#include "sim/supervisor/tracee/exits.h"

#include <signal.h>

#define MIN_PAUSE (100 * MS)
#define MAX_PAUSE (1600 * MS)
#define STEADY SECOND /* a program that has run so long gets the shortest pause again */

static struct process *left_behind(const struct process *root)
{
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (p->command == root->command && !p->has_ended)
      return p;
  return nullptr;
}

bool restarts_is_daemon(void)
{
  return node.root->status == 0 && left_behind(node.root) != nullptr;
}

static int64_t next_pause(const struct process *old)
{
  if (old->pause == 0 || node.clock->now - old->started_at >= STEADY)
    return MIN_PAUSE;
  return old->pause < MAX_PAUSE ? 2 * old->pause : MAX_PAUSE;
}

void restarts_replace_root(const struct launch *how)
{
  struct process *old = node.root;
  exits_report(old->status, next_pause(old) == MAX_PAUSE ? TURN_LOOPS : TURN_RESTARTS);
  for (struct process *p; (p = left_behind(old)) != nullptr;)
    threads_signal(p, nullptr, &(siginfo_t){.si_signo = SIGKILL});
  old->is_root = false;
  node.root = launch_command(how, old->command);
  node.root->pause = next_pause(old);
  node.root->started_at = node.clock->now + node.root->pause;
  node_thread(node.root->id)->stalled_until = node.root->started_at;
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (p->is_root && p->has_ended) /* one signal may have ended several roots */
      node.root = p;
}
