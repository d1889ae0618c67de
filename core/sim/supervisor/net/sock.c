#include "sim/supervisor/net/sock.h"

#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MIN_RETIRED = 256 };

struct sock_list sock_active;
static struct sock_list retired;
static int max_retired = MIN_RETIRED;
static struct map by_id, by_inode;
static int64_t last_id;

static void append(struct sock_list *list, struct sock *s)
{
  list->items = node_need(reallocarray(list->items, (size_t)list->count + 1, sizeof *list->items));
  list->items[list->count++] = s;
}

static void release(struct sock *s)
{
  if (s->ours >= 0)
    (void)close(s->ours);
  if (map_get(&by_inode, s->inode) == s)
    (void)map_remove(&by_inode, s->inode);
  bytes_free(&s->in.bytes);
  bytes_free(&s->out.bytes);
  segment_clear(&s->queue);
  segment_clear(&s->errors);
  free(s);
}

void sock_reset(bool is_new_run)
{
  while (sock_active.count > 0)
    release(sock_active.items[--sock_active.count]);
  while (retired.count > 0)
    release(retired.items[--retired.count]);
  map_free(&by_id);
  if (is_new_run)
    last_id = 0;
}

struct sock *sock_add(enum sock_type type)
{
  struct sock *s = node_need(calloc(1, sizeof *s));
  s->id = ++last_id;
  s->type = type;
  s->ours = -1;
  s->reconnect_error = EISCONN;
  s->retry_at = s->ack_at = s->probe_at = s->expires_at = s->deferred_until = NEVER;
  append(&sock_active, s);
  if (map_set(&by_id, (uint64_t)s->id, s) != 0)
    (void)node_need(nullptr);
  return s;
}

struct sock *sock_with_id(int64_t id)
{
  return map_get(&by_id, (uint64_t)id);
}

struct sock *sock_with_inode(ino_t inode)
{
  return map_get(&by_inode, inode);
}

void sock_set_inode(struct sock *s, ino_t inode)
{
  s->inode = inode;
  if (map_set(&by_inode, inode, s) != 0)
    (void)node_need(nullptr);
}

static int note_holder(int fd, void *process)
{
  char path[64];
  struct stat file;
  (void)snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)((struct process *)process)->pid, fd);
  struct sock *s =
    stat(path, &file) == 0 && S_ISSOCK(file.st_mode) ? sock_with_inode(file.st_ino) : nullptr;
  if (s != nullptr)
    s->is_held = true;
  return 0;
}

/* Frees the retired sockets that no process has open. We must search /proc for them, since a dead
 * socket has no pair that would report the close. */
static void free_unheld(void)
{
  int kept = 0;
  for (int i = 0; i < retired.count; i++)
    retired.items[i]->is_held = false;
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (!p->has_ended)
      (void)tracee_visit_fds(p, note_holder, p);
  for (int i = 0; i < retired.count; i++)
    if (retired.items[i]->is_held)
      retired.items[kept++] = retired.items[i];
    else
      release(retired.items[i]);
  retired.count = kept;
  max_retired = 2 * kept + MIN_RETIRED;
}

void sock_sweep(void)
{
  int kept = 0;
  for (int i = 0; i < sock_active.count; i++) {
    struct sock *s = sock_active.items[i];
    if (s->state != SOCK_DEAD || s->ours >= 0 || s->listener != nullptr) {
      sock_active.items[kept++] = s;
      continue;
    }
    (void)map_remove(&by_id, (uint64_t)s->id);
    append(&retired, s);
  }
  sock_active.count = kept;
  if (retired.count > max_retired)
    free_unheld();
}
