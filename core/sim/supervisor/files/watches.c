#include "sim/supervisor/files/watches.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { MAX_QUEUED_BYTES = 512 << 10 }; /* Linux's 16,384 events, with short names */

struct watcher {
  struct watcher *next;
  int pipe;
  struct stat file; /* the fstat of `pipe` */
  int last_id;
  struct bytes events;
  size_t last_size; /* of the newest event */
};

struct watch {
  struct watch *next;
  struct watcher *watcher; /* NULL once it has ended */
  int id;
  uint32_t mask;
  char *path;
};

static struct watcher *watchers;
static struct watch *watches;
static uint32_t last_cookie;

/* A real inotify descriptor that tells us when a file is closed, since closing a file causes no
 * stop. */
static int closes = -1;
static struct map by_real_id; /* the contents that `closes` watches, by watch id */

/* --- queues ------------------------------------------------------------- */

static void enqueue(struct watcher *w, int id, uint32_t mask, uint32_t cookie, const char *name)
{
  enum { HEAD = sizeof(struct inotify_event) };
  char event[HEAD + NAME_MAX + 1] = {};
  const size_t length = strlen(name), padded = length > 0 ? (length / HEAD + 1) * HEAD : 0;
  struct inotify_event head = {.wd = id, .mask = mask, .cookie = cookie, .len = (uint32_t)padded};
  if (w->events.length >= MAX_QUEUED_BYTES)
    head = (struct inotify_event){.wd = -1, .mask = IN_Q_OVERFLOW};
  memcpy(event, &head, HEAD);
  memcpy(event + HEAD, name, length);
  const size_t size = HEAD + head.len;
  if (w->events.length > 0 && w->last_size == size &&
      memcmp(w->events.data + w->events.length - size, event, size) == 0)
    return; /* Linux merges an event with an identical previous event */
  memcpy(node_extend(&w->events, size), event, size);
  w->last_size = size;
  (void)!write(w->pipe, event, size);
  node.must_poll = true;
}

struct slice watches_events(const struct watcher *w)
{
  return bytes_slice(&w->events);
}

void watches_consume(struct watcher *w, size_t count, int copy)
{
  static char all[64 << 10];
  (void)!read(copy, all, sizeof all);
  bytes_consume(&w->events, count);
  (void)!write(w->pipe, w->events.data, w->events.length);
}

/* --- watchers and their watches ----------------------------------------- */

/* Frees the watches that have ended, and all watches of `w` if it is not NULL. */
static void sweep_watches(const struct watcher *w)
{
  for (struct watch **at = &watches, *v; (v = *at) != nullptr;)
    if (v->watcher != nullptr && v->watcher != w) {
      at = &v->next;
    } else {
      *at = v->next;
      free(v->path);
      free(v);
    }
}

static void release(struct watcher **at)
{
  struct watcher *w = *at;
  *at = w->next;
  sweep_watches(w);
  (void)close(w->pipe);
  bytes_free(&w->events);
  free(w);
}

void watches_reset(void)
{
  while (watchers != nullptr)
    release(&watchers);
  if (closes >= 0)
    (void)close(closes);
  closes = -1;
  map_free(&by_real_id);
  last_cookie = 0;
}

void watches_open(int pipe)
{
  for (struct watcher **at = &watchers; *at != nullptr;)
    if (poll(&(struct pollfd){.fd = (*at)->pipe}, 1, 0) > 0) /* the program has closed it */
      release(at);
    else
      at = &(*at)->next;
  struct watcher *w = node_need(malloc(sizeof *w));
  *w = (struct watcher){.next = watchers, .pipe = pipe};
  (void)fstat(pipe, &w->file);
  (void)fcntl(pipe, F_SETFL, O_NONBLOCK);
  watchers = w;
}

struct watcher *watches_find(const struct stat *file)
{
  for (struct watcher *w = watchers; w != nullptr; w = w->next)
    if (w->file.st_ino == file->st_ino && w->file.st_dev == file->st_dev)
      return w;
  return nullptr;
}

static void watch_closes_of(struct content *c)
{
  char path[32];
  (void)snprintf(path, sizeof path, "/proc/self/fd/%d", c->fd);
  const int id = inotify_add_watch(closes, path, IN_CLOSE);
  if (id < 0 || map_set(&by_real_id, (uint64_t)id, c) != 0)
    node_fail(ENDING_ENGINE,
              "watches more files than this machine allows: see fs.inotify in sysctl");
}

static void begin_to_watch_closes(void)
{
  closes = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
  for (struct content *c = tree_contents(); c != nullptr; c = c->next)
    if (c->links > 0)
      watch_closes_of(c);
}

int watches_add(struct watcher *w, const char *path, uint32_t mask)
{
  if (mask & IN_CLOSE && closes < 0)
    begin_to_watch_closes();
  sweep_watches(nullptr);
  for (struct watch *v = watches; v != nullptr; v = v->next)
    if (v->watcher == w && strcmp(v->path, path) == 0) {
      if (mask & IN_MASK_CREATE)
        return -EEXIST;
      v->mask = mask & IN_MASK_ADD ? v->mask | mask : mask;
      return v->id;
    }
  struct watch *v = node_need(malloc(sizeof *v));
  *v = (struct watch){watches, w, ++w->last_id, mask, node_need(strdup(path))};
  watches = v;
  return v->id;
}

static void end(struct watch *v)
{
  if (v->watcher != nullptr)
    enqueue(v->watcher, v->id, IN_IGNORED, 0, "");
  v->watcher = nullptr;
}

int watches_remove(struct watcher *w, int id)
{
  for (struct watch *v = watches; v != nullptr; v = v->next)
    if (v->watcher == w && v->id == id) {
      end(v);
      return 0;
    }
  return -EINVAL;
}

/* --- events ------------------------------------------------------------- */

static void notify(struct watch *v, uint32_t event, mode_t mode, uint32_t cookie, const char *name)
{
  if (v->watcher == nullptr || !(v->mask & event))
    return;
  enqueue(v->watcher, v->id, S_ISDIR(mode) ? event | IN_ISDIR : event, cookie, name);
  if (v->mask & IN_ONESHOT)
    end(v);
}

static void notify_folder(const char *path, mode_t mode, uint32_t event, uint32_t cookie)
{
  for (struct watch *v = watches; v != nullptr; v = v->next) {
    const char *name = tree_below(path, v->path);
    if (name != nullptr && strchr(name, '/') == nullptr)
      notify(v, event, mode, cookie, name);
  }
}

static void notify_file(const char *path, mode_t mode, uint32_t event)
{
  for (struct watch *v = watches; v != nullptr; v = v->next)
    if (strcmp(v->path, path) == 0) {
      notify(v, event, mode, 0, "");
      if (event == IN_DELETE_SELF)
        end(v);
    }
}

void watches_note(const char *path, mode_t mode, uint32_t event)
{
  notify_folder(path, mode, event, 0);
  notify_file(path, mode, event);
}

void watches_note_content(const struct content *c, uint32_t event)
{
  const char *path = watches != nullptr ? tree_path_of(c) : nullptr;
  if (path != nullptr)
    watches_note(path, c->mode, event);
}

void watches_note_open(const char *path, mode_t mode, struct content *own)
{
  watches_note(path, mode, IN_OPEN);
  if (closes >= 0 && own != nullptr && own->links > 0)
    watch_closes_of(own);
}

void watches_collect_closes(void)
{
  for (struct inotify_event e; closes >= 0 && read(closes, &e, sizeof e) > 0;) {
    const struct content *c = map_get(&by_real_id, (uint64_t)e.wd);
    if (c != nullptr && e.mask & IN_CLOSE)
      watches_note_content(c, e.mask & IN_CLOSE);
  }
}

static void notify_end(const char *path, mode_t mode)
{
  if (!S_ISDIR(mode))
    notify_file(path, mode, IN_ATTRIB); /* it has one link less */
  notify_file(path, 0, IN_DELETE_SELF);
}

void watches_note_removal(const char *path, mode_t mode)
{
  notify_end(path, mode);
  notify_folder(path, mode, IN_DELETE, 0);
}

static void notify_move(const char *from, const char *to, mode_t mode)
{
  last_cookie++;
  notify_folder(from, mode, IN_MOVED_FROM, last_cookie);
  notify_folder(to, mode, IN_MOVED_TO, last_cookie);
  notify_file(from, 0, IN_MOVE_SELF);
}

static void follow_move(struct watch *v, const char *from, const char *to)
{
  char path[2 * PATH_MAX];
  (void)snprintf(path, sizeof path, "%s%s", to, v->path + strlen(from));
  char *moved = node_need(strdup(path));
  free(v->path);
  v->path = moved;
}

void watches_note_move(const char *from, const char *to, mode_t mode, mode_t exchanged_mode)
{
  notify_move(from, to, mode);
  if (exchanged_mode != 0)
    notify_move(to, from, exchanged_mode);
  else
    notify_end(to, mode);
  for (struct watch *v = watches; v != nullptr; v = v->next)
    if (tree_is_within(v->path, from))
      follow_move(v, from, to);
    else if (tree_is_within(v->path, to))
      follow_move(v, to, from);
}
