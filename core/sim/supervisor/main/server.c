#include "sim/supervisor/main/server.h"

#include "sim/supervisor/files/image.h"
#include "sim/supervisor/files/inputs.h"
#include "sim/supervisor/files/place.h"
#include "sim/supervisor/main/launch.h"
#include "sim/supervisor/main/orders.h"
#include "sim/supervisor/main/restarts.h"
#include "sim/supervisor/main/shutdown.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/net.h"
#include "sim/supervisor/net/resets.h"
#include "sim/supervisor/net/segment.h"
#include "sim/supervisor/net/sock.h"
#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/tracee/notes.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

static struct order init;    /* the latest one */
static struct launch launch; /* points into it */
static char image_path[PATH_MAX];
static bool has_files, is_set_up;

void server_reset(void)
{
  has_files = is_set_up = false;
  inputs_record(false);
}

static bool has_mode(const char *mode)
{
  return strcmp(order_text(&init, ORDER_MODE), mode) == 0;
}

/* --- starting ----------------------------------------------------------- */

static void fill(const struct content *c, struct slice bytes)
{
  if (write(c->fd, bytes.data, bytes.length) != (ssize_t)bytes.length)
    (void)node_need(nullptr);
}

static struct content *make(const char *path, mode_t mode)
{
  struct place p;
  int error = place_resolve(node.threads[0], AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, &p);
  if (error == 0)
    error = S_ISDIR(p.mode) && !S_ISDIR(mode) ? -EISDIR : place_make(node.threads[0], &p, mode);
  if (error != 0)
    node_fail(ENDING_NOT_STARTED, "could not be given the file %.200s: %s", path, strerror(-error));
  return p.own;
}

static void make_file(char *path, struct slice bytes)
{
  for (char *slash = path; (slash = strchr(slash + 1, '/')) != nullptr; *slash = '/') {
    struct place p;
    *slash = '\0';
    if (place_resolve(node.threads[0], AT_FDCWD, path, 0, &p) == 0 && p.mode == 0)
      (void)make(path, S_IFDIR | 0755);
  }
  const mode_t mode = strncmp(bytes.data, "#!", 2) == 0 ? 0755 : 0644;
  fill(make(path, S_IFREG | mode), bytes);
}

static void make_files(void)
{
  const struct strings *files = &init.fields[ORDER_FILES], *link = &init.fields[ORDER_LINK];
  (void)make(launch.folder, S_IFDIR | 0755);
  for (size_t i = 0; i + 1 < files->count; i += 2)
    make_file(files->items[i], (struct slice){files->items[i + 1], files->lengths[i + 1]});
  if (link->count == 2)
    fill(make(link->items[0], S_IFLNK | 0777), slice_of(link->items[1]));
}

static void answer_init(void)
{
  segment_begin_message(order_text(&init, ORDER_SRC), "init_ok");
  if (bytes_format(&node.segments, ",\"in_reply_to\":%" PRId64 "}}\n", init.msg_id) != 0)
    (void)node_need(nullptr);
}

static void start(void)
{
  const struct strings *ids = &init.fields[ORDER_NODE_IDS];
  for (size_t i = 0; i < ids->count; i++)
    hosts_add(slice_of(ids->items[i]),
              strcmp(ids->items[i], order_text(&init, ORDER_NODE_ID)) == 0);
  answer_init();
  launch = (struct launch){.commands = init.fields[ORDER_PROGRAMS].items,
                           .environment = init.fields[ORDER_ENVIRONMENT].items,
                           .folder = order_text(&init, ORDER_FOLDER),
                           .has_stdout = has_mode("client")};
  shutdown_forget();
  inputs_record(has_mode("prepare"));
  launch_server(&launch);
  if (has_files)
    return;
  if (strcmp(order_text(&init, ORDER_DISK), "image") == 0)
    image_load(image_path);
  else
    make_files();
  volume_commit(&tree_volume);
  has_files = true;
}

static void end_set_up(void)
{
  volume_sync_all(&tree_volume);
  is_set_up = true;
}

void server_note_ports(void)
{
  for (int i = 0; !is_set_up && i < sock_active.count; i++) {
    const struct sock *s = sock_active.items[i];
    char port[16];
    if (s->state != SOCK_LISTENING)
      continue;
    (void)snprintf(port, sizeof port, "%d", s->port);
    notes_add_once(hosts_is_loopback(s->ip) ? TURN_NOTE_LISTENS_LOCALLY : TURN_NOTE_LISTENS, port);
  }
}

static void take_order(struct slice line)
{
  static struct order order;
  if (order_read(&order, line) != 0)
    return;
  const char *type = order_text(&order, ORDER_TYPE);
  if (strcmp(type, "image") == 0)
    (void)snprintf(image_path, sizeof image_path, "%s", order_text(&order, ORDER_PATH));
  else if (strcmp(type, "sync") == 0)
    end_set_up();
  else if (strcmp(type, "term") == 0)
    shutdown_begin();
  else if (strcmp(type, "begin resets") == 0)
    resets_begin();
  else if (strcmp(type, "reset idle") == 0)
    resets_apply_to_idle();
  else if (strcmp(type, "end resets") == 0)
    resets_end();
  else if (node.root == nullptr && order_is_init(&order) && order_read(&init, line) == 0)
    start();
}

void server_take(struct slice line)
{
  if (net_take(line))
    return;
  if (node.root != nullptr && has_mode("client"))
    schedule_take_input(line);
  else
    take_order(line);
}

/* --- ending ------------------------------------------------------------- */

bool server_lacks_command(void)
{
  const int status = WIFEXITED(node.root->status) ? WEXITSTATUS(node.root->status) : 0;
  return node.is_server && (status == 126 || status == 127);
}

static bool may_restart(void)
{
  return has_mode("restart") || (has_mode("restart until set up") && !is_set_up);
}

int server_take_exit(void)
{
  if (shutdown_take_exit())
    return 1;
  if (has_mode("prepare") && node.root->status == 0) {
    image_save(image_path);
  } else if (restarts_is_daemon()) {
    notes_add(TURN_NOTE_DAEMON, "");
  } else if (may_restart() && !server_lacks_command()) {
    restarts_replace_root(&launch);
    return 1;
  }
  return 0;
}
