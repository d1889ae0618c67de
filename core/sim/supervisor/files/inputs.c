#include "sim/supervisor/files/inputs.h"

#include "base/stamp.h"
#include "sim/supervisor/tracee/notes.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool is_recording;
static struct map noted; /* hashes of paths */

void inputs_record(bool is_on)
{
  is_recording = is_on;
  map_free(&noted);
}

bool inputs_are_recorded(void)
{
  return is_recording;
}

/* Returns whether a file has changed too recently for its stamp to be trusted. A second change
 * within the same tick of the file system's clock would leave the same stamp. */
static bool is_too_new(const struct stat *file)
{
  struct timespec now = {};
  (void)syscall(SYS_clock_gettime, CLOCK_REALTIME, &now); /* the vDSO's instruction would trap */
  const int64_t tick = file->st_ctim.tv_nsec == 0 ? 2 * SECOND : 10 * MS;
  return (now.tv_sec - file->st_ctim.tv_sec) * SECOND + now.tv_nsec - file->st_ctim.tv_nsec < tick;
}

static void note(const char *path, bool is_listed)
{
  char text[PATH_MAX + 64];
  struct stat file;
  if (!is_recording)
    return;
  path = path[0] != '\0' ? path : "/";
  const uint64_t key = hash_bytes(path, strlen(path), (uint64_t)is_listed);
  if (map_get(&noted, key) != nullptr)
    return;
  (void)map_set(&noted, key, &noted); /* if memory runs out, the note is merely repeated */

  const char *aspect = "identity";
  int64_t stamp = 0;
  const int exists = lstat(path, &file) == 0;
  if (strchr(path, '\n') != nullptr) { /* a note cannot hold this path */
    aspect = "unknown";
  } else if (exists && S_ISDIR(file.st_mode) && !is_listed) {
    stamp = stamp_of_identity(&file);
  } else if (exists) {
    aspect = is_too_new(&file) ? "unknown" : "content";
    stamp = stamp_of_content(&file);
  }
  (void)snprintf(text, sizeof text, "%s %" PRId64 " %s", aspect, stamp, path);
  notes_add(TURN_NOTE_INPUT, text);
}

void inputs_note_lookup(const char *path)
{
  note(path, false);
}

void inputs_note_listing(const char *path)
{
  note(path, true);
}
