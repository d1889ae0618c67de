#include "sim/supervisor/main/shutdown.h"

#include "sim/supervisor/scheduler/threads.h"
#include "sim/supervisor/tracee/exits.h"
#include "sim/supervisor/tracee/notes.h"

#include <signal.h>

static bool has_begun;

void shutdown_forget(void)
{
  has_begun = false;
}

static void terminate(struct process *p)
{
  threads_signal(p, nullptr, &(siginfo_t){.si_signo = SIGTERM});
}

/* A root that has called exec only once is still the shell, so the program is its child. */
static void terminate_command(struct process *root)
{
  bool has_child = false;
  for (struct process *p = node.processes; p != nullptr && root->programs <= 1; p = p->next)
    if (p->parent == root && !p->has_ended) {
      terminate(p);
      has_child = true;
    }
  if (!has_child)
    terminate(root);
}

void shutdown_begin(void)
{
  has_begun = true;
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (p->is_root && !p->has_ended)
      terminate_command(p);
}

/* A start script may end without passing the signal on. Its children then count as programs. */
static void terminate_orphans(int command)
{
  for (struct process *p = node.processes; p != nullptr; p = p->next) {
    const bool is_orphan = !p->has_ended && (p->parent == nullptr || p->parent->has_ended);
    if (is_orphan && !p->is_root && p->command == command) {
      p->is_root = true;
      terminate(p);
    }
  }
}

/* Returns a remaining root, or NULL. It prefers a root that has already ended, since nothing else
 * would report that end. */
static struct process *next_root(void)
{
  struct process *found = nullptr;
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (p->is_root && (found == nullptr || p->has_ended))
      found = p;
  return found;
}

int shutdown_take_exit(void)
{
  if (!has_begun)
    return 0;
  exits_report(node.root->status, TURN_STAYS_DOWN);
  node.root->is_root = false;
  terminate_orphans(node.root->command);
  struct process *next = next_root();
  if (next != nullptr) {
    node.root = next;
  } else {
    notes_add(TURN_NOTE_SHUT_DOWN, "");
    threads_kill_all();
  }
  return 1;
}
