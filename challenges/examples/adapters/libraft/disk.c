/* disk.c - the write-ahead log has one record a line, as JSON, with some of `term`, `vote`,
 * `truncate` and `entries`. A power failure may tear the records that were not synced, so reading
 * stops at the first line that is not whole. */
#include "adapter.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

struct append {
  struct raft_io_append *request;
  raft_io_append_cb done;
  struct append *next;
};

static struct append *queue, **queue_end = &queue;
static int file;
static bool is_dirty;

/* The state at the start. */
static struct {
  raft_term term;
  raft_id vote;
  json_t *entries;
} stored;

static void replay(json_t *record)
{
  if (json_object_get(record, "term")) {
    stored.term = number_at(record, "term");
    stored.vote = 0;
  }
  if (json_object_get(record, "vote"))
    stored.vote = number_at(record, "vote");
  raft_index first_gone = number_at(record, "truncate");
  while (first_gone && json_array_size(stored.entries) >= first_gone)
    json_array_remove(stored.entries, json_array_size(stored.entries) - 1);
  json_array_extend(stored.entries, json_object_get(record, "entries"));
}

/* Returns the size of the whole records. */
static off_t replay_all(const char *path)
{
  FILE *stream = fopen(path, "r");
  require(stream != NULL, "read the log");
  char *line = NULL;
  size_t capacity = 0;
  off_t size = 0;
  ssize_t count;
  json_t *record;
  while ((count = getline(&line, &capacity, stream)) > 0 && line[count - 1] == '\n' &&
         (record = json_loadb(line, (size_t)count, 0, NULL))) {
    replay(record);
    json_decref(record);
    size += count;
  }
  free(line);
  fclose(stream);
  return size;
}

static void write_record(json_t *record)
{
  write_line(file, record);
  is_dirty = true;
}

static void sync_records(void)
{
  require(!is_dirty || fsync(file) == 0, "sync the log");
  is_dirty = false;
}

static int save(json_t *record)
{
  write_record(record);
  sync_records();
  return 0;
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *first, struct raft_entry *entries[],
                   size_t *count)
{
  (void)io;
  *term = stored.term;
  *vote = stored.vote;
  *snapshot = NULL;
  *first = 1;
  *entries = entries_decode(stored.entries);
  *count = json_array_size(stored.entries);
  return 0;
}

static int io_bootstrap(struct raft_io *io, const struct raft_configuration *members)
{
  (void)io;
  if (stored.term > 0)
    return RAFT_CANTBOOTSTRAP;
  struct raft_entry first = {.term = 1, .type = RAFT_CHANGE};
  require(raft_configuration_encode(members, &first.buf) == 0, "encode the servers");
  json_t *record = json_pack("{si so}", "term", 1, "entries", entries_encode(&first, 1));
  raft_free(first.buf.base);
  replay(record);
  return save(record);
}

static int io_set_term(struct raft_io *io, raft_term term)
{
  (void)io;
  return save(json_pack("{sI}", "term", term));
}

static int io_set_vote(struct raft_io *io, raft_id vote)
{
  (void)io;
  return node.bug == VOTE_NOT_STORED ? 0 : save(json_pack("{sI}", "vote", vote));
}

static int io_truncate(struct raft_io *io, raft_index index)
{
  (void)io;
  return save(json_pack("{sI}", "truncate", index));
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned count, raft_io_append_cb done)
{
  (void)io;
  write_record(json_pack("{so}", "entries", entries_encode(entries, count)));
  struct append *append = malloc(sizeof *append);
  require(append != NULL, "allocate an append");
  *append = (struct append){.request = request, .done = done};
  *queue_end = append;
  queue_end = &append->next;
  return 0;
}

void disk_open(struct raft_io *io)
{
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s.wal", node.id);
  file = open(path, O_WRONLY | O_CREAT | O_APPEND, 0644);
  int folder = open(".", O_RDONLY);
  require(file >= 0 && folder >= 0, "open the log");
  stored.entries = json_array();
  /* The last process may have been killed before its sync. */
  require(ftruncate(file, replay_all(path)) == 0 && fsync(file) == 0 && fsync(folder) == 0,
          "sync the log");
  close(folder);
  io->load = io_load;
  io->bootstrap = io_bootstrap;
  io->set_term = io_set_term;
  io->set_vote = io_set_vote;
  io->append = io_append;
  io->truncate = io_truncate;
}

bool disk_complete(void)
{
  struct append *append = queue;
  if (!append)
    return false;
  queue = append->next;
  if (!queue)
    queue_end = &queue;
  if (node.bug != LATE_SYNC)
    sync_records();
  append->done(append->request, 0);
  free(append);
  return true;
}

void disk_tick(void)
{
  sync_records();
}
