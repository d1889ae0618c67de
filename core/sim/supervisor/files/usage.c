#include "sim/supervisor/files/usage.h"

#include "base/hash.h"
#include "base/map.h"
#include "sim/supervisor/tracee/notes.h"

#include <fcntl.h>

static int start; /* counts the starts of the program */

/* Paths that this start has read, and that an earlier one wrote only before its first input. Such a
 * file may be something that a runtime unpacks once. It is state if the program writes it again. */
static struct map reread;

static uint64_t key_of(const char *path)
{
  return hash_bytes(path, strlen(path), 0);
}

void usage_restart(void)
{
  start++;
  map_free(&reread);
}

/* Lookups are not reported before the first input, since a runtime looks for hundreds of files as
 * it starts. */
void usage_note(enum turn_note kind, const char *path)
{
  if (kind == TURN_NOTE_WROTE && map_get(&reread, key_of(path)) != nullptr)
    notes_add_once(TURN_NOTE_READ_BACK, path);
  if (kind != TURN_NOTE_SOUGHT || node.has_read_input)
    notes_add_once(kind, path);
}

/* Finding the path is slow, so only the first write of each start looks it up. */
void usage_note_write(struct content *c)
{
  const char *path = c->written_in == start ? nullptr : tree_path_of(c);
  if (path != nullptr) {
    const char *extension = strrchr(path, '.');
    c->is_log = extension != nullptr && strcmp(extension, ".log") == 0;
    usage_note(TURN_NOTE_WROTE, path);
  }
  c->written_in = start;
  c->kept_since = c->kept_since != 0 ? c->kept_since : start;
  c->is_changed_by_input |= node.has_read_input;
}

void usage_note_emptied(struct content *c)
{
  c->kept_since = 0;
}

static void note_if_read_back(const struct content *c, const char *path)
{
  if (path == nullptr || c->kept_since == 0 || c->kept_since == start)
    return;
  if (c->is_changed_by_input)
    usage_note(TURN_NOTE_READ_BACK, path);
  else
    (void)map_set(&reread, key_of(path), &reread); /* if memory runs out, only the note is lost */
}

/* We do not see pread, so opening a file for reading counts as a read. Loggers open their files
 * with O_RDWR, most often to append, and such an open does not count. */
void usage_note_open(struct content *c, int flags)
{
  const int access = flags & O_ACCMODE;
  const bool is_updated = access == O_RDWR && !(flags & (O_APPEND | O_TRUNC));
  if (c->kept_since != start &&
      (access == O_RDONLY || (is_updated && (!c->is_log || c->file.was_synced))))
    note_if_read_back(c, tree_path_of(c));
}

void usage_note_read(struct content *c)
{
  const char *path = c->read_in == start ? nullptr : tree_path_of(c);
  if (path != nullptr)
    usage_note(TURN_NOTE_SOUGHT, path);
  note_if_read_back(c, path);
  c->read_in = start;
}
