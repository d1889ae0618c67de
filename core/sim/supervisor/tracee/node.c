#include "sim/supervisor/tracee/node.h"

#include <stdarg.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

enum { NOBODY = 65534 };

struct traced_node node;

void node_fail(enum ending code, const char *format, ...)
{
  va_list args;
  node.failure[0] = (char)code;
  va_start(args, format);
  (void)vsnprintf(node.failure + 1, sizeof node.failure - 1, format, args);
  va_end(args);
  longjmp(node.on_failure, 1);
}

void *node_need(void *memory)
{
  if (memory == nullptr)
    node_fail(ENDING_ENGINE, "ran out of memory");
  return memory;
}

char *node_extend(struct bytes *b, size_t count)
{
  if (bytes_reserve(b, count + 1) != 0)
    node_fail(ENDING_ENGINE, "ran out of memory");
  b->length += count;
  return b->data + b->length - count;
}

enum clock_kind node_clock_kind(int clock)
{
  enum { TYPE = 3, OF_DEVICE = 3 }; /* the low bits of a negative id */
  if (clock < 0)
    return (clock & TYPE) == OF_DEVICE ? CLOCK_IS_UNKNOWN : CLOCK_IS_USED;
  if (clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID)
    return CLOCK_IS_USED;
  return clock <= CLOCK_BOOTTIME_ALARM || clock == CLOCK_TAI ? CLOCK_IS_ELAPSED : CLOCK_IS_UNKNOWN;
}

int64_t node_time(int clock)
{
  const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
                       clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
  node.clock->readings++;
  node.clock->wall_readings += is_wall;
  return node.clock->now + (is_wall ? node.clock->wall_offset : UPTIME);
}

uid_t node_user(void)
{
  return node.is_server && getuid() == 0 ? NOBODY : getuid();
}

gid_t node_group(void)
{
  return node.is_server && getuid() == 0 ? NOBODY : getgid();
}

struct thread *node_thread(int id)
{
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i]->id == id)
      return node.threads[i];
  return nullptr;
}

struct process *node_process(int id)
{
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (p->id == id)
      return !p->has_ended || p->parent != nullptr ? p : nullptr;
  return nullptr;
}

int node_id_of(pid_t pid)
{
  for (const struct process *p = node.processes; p != nullptr; p = p->next)
    if (p->pid == pid)
      return p->id;
  return 0;
}

int node_id_of_thread(pid_t tid)
{
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i]->tid == tid)
      return node.threads[i]->id;
  return 0;
}
