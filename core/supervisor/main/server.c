#include "supervisor/main/server.h"

#include "supervisor/files/place.h"
#include "supervisor/main/launch.h"
#include "supervisor/net/hosts.h"
#include "supervisor/net/net.h"
#include "supervisor/net/segment.h"
#include "wire/json_read.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum list { SRC, TYPE, NODE_ID, NODE_IDS, FOLDER, FILES, ENVIRONMENT, PROGRAMS, LISTS };

static const char *const names[LISTS] = {"src",    "type",  "node_id",     "node_ids",
                                         "folder", "files", "environment", "programs"};

/* The strings of a field. Each has a zero after its length, and NULL follows the last. */
static struct strings {
  char **items;
  size_t *lengths;
  size_t count;
} lists[LISTS];

static int64_t msg_id;
static int has_files;

void server_reset(void)
{
  has_files = 0;
}

/* --- reading the init --------------------------------------------------- */

static void add_string(struct strings *l, struct slice text)
{
  l->items = node_need(reallocarray(l->items, l->count + 2, sizeof *l->items));
  l->lengths = node_need(reallocarray(l->lengths, l->count + 1, sizeof *l->lengths));
  l->items[l->count] = node_need(calloc(1, text.length + 1));
  memcpy(l->items[l->count], text.data, text.length);
  l->lengths[l->count++] = text.length;
  l->items[l->count] = NULL;
}

static void read_string(struct json_reader *r, enum list list)
{
  struct slice text;
  if (json_peek(r) != JSON_STRING)
    (void)json_skip(r);
  else if (json_read_string(r, &text) == 0)
    add_string(&lists[list], list >= FOLDER ? segment_unescape(text) : text);
}

static void read_field(struct json_reader *r, struct slice key)
{
  struct number n;
  enum list list = 0;
  while (list < LISTS && !slice_equal(key, slice_of(names[list])))
    list++;
  if (slice_equal(key, SLICE("msg_id")) && json_peek(r) == JSON_NUMBER)
    msg_id = json_read_number(r, &n) == 0 ? n.integer : 0;
  else if (list == LISTS)
    (void)json_skip(r);
  else if (json_peek(r) != JSON_ARRAY)
    read_string(r, list);
  else if (json_enter(r) == 0)
    while (r->error == NULL && json_next(r, ']') == 1)
      read_string(r, list);
}

/* Returns whether the line is a whole init. */
static int read_init(struct slice line)
{
  static struct bytes scratch;
  struct json_reader r;
  for (struct strings *l = lists; l < lists + LISTS; l++)
    while (l->count > 0)
      free(l->items[--l->count]);
  json_reader_init(&r, line, JSON_MAX_DEPTH, &scratch);
  if (json_peek(&r) != JSON_OBJECT || json_enter(&r) != 0)
    return 0;
  for (struct slice key; r.error == NULL && json_next_key(&r, &key) == 1;)
    if (!slice_equal(key, SLICE("body")))
      read_field(&r, key);
    else if (json_peek(&r) == JSON_OBJECT && json_enter(&r) == 0)
      while (r.error == NULL && json_next_key(&r, &key) == 1)
        read_field(&r, key);
  for (enum list list = 0; list < LISTS; list++)
    if (lists[list].count == 0)
      return 0;
  return r.error == NULL && strcmp(lists[TYPE].items[0], "init") == 0;
}

/* --- starting ----------------------------------------------------------- */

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
  for (char *slash = path; (slash = strchr(slash + 1, '/')) != NULL; *slash = '/') {
    struct place p;
    *slash = '\0';
    if (place_resolve(node.threads[0], AT_FDCWD, path, 0, &p) == 0 && p.mode == 0)
      (void)make(path, S_IFDIR | 0755);
  }
  const mode_t mode = strncmp(bytes.data, "#!", 2) == 0 ? 0755 : 0644;
  if (write(make(path, S_IFREG | mode)->fd, bytes.data, bytes.length) != (ssize_t)bytes.length)
    (void)node_need(NULL);
}

static void make_files(void)
{
  const struct strings *files = &lists[FILES];
  (void)make(lists[FOLDER].items[0], S_IFDIR | 0755);
  for (size_t i = 0; i + 1 < files->count; i += 2)
    make_file(files->items[i], (struct slice){files->items[i + 1], files->lengths[i + 1]});
  tree_settle_names(node.tries);
  has_files = 1;
}

static void answer_init(void)
{
  segment_begin_message(lists[SRC].items[0], "init_ok");
  if (bytes_format(&node.output[0], ",\"in_reply_to\":%" PRId64 "}}\n", msg_id) != 0)
    (void)node_need(NULL);
}

void server_take(struct slice line)
{
  if (net_take(line) || node.root != NULL || !read_init(line))
    return;
  for (size_t i = 0; i < lists[NODE_IDS].count; i++) {
    const char *id = lists[NODE_IDS].items[i];
    hosts_add(slice_of(id), strcmp(id, lists[NODE_ID].items[0]) == 0);
  }
  answer_init();
  launch_server(lists[PROGRAMS].items, lists[ENVIRONMENT].items, lists[FOLDER].items[0]);
  if (!has_files)
    make_files();
}
