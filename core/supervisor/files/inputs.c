#include "supervisor/files/inputs.h"

#include "base/stamp.h"
#include "supervisor/tracee/notes.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { LINE_BYTES = 256, MAX_INTERPRETERS = 4 }; /* as in Linux */

static int is_recording;
static struct map noted; /* hashes of paths */

void inputs_record(int is_on)
{
  is_recording = is_on;
  map_free(&noted);
}

/* Two changes within one tick of a file system's clock leave the same stamp. */
static int is_too_new(const struct stat *file)
{
  struct timespec now = {0};
  (void)syscall(SYS_clock_gettime, CLOCK_REALTIME, &now); /* the vDSO's instruction would trap */
  const int64_t tick = file->st_ctim.tv_nsec == 0 ? 2 * SECOND : 10 * MS;
  return (now.tv_sec - file->st_ctim.tv_sec) * SECOND + now.tv_nsec - file->st_ctim.tv_nsec < tick;
}

static void note(const struct place *p, int is_listed)
{
  char text[PATH_MAX + 64];
  struct stat file;
  if (!is_recording || place_is_special(p))
    return;
  const char *path = p->path[0] != '\0' ? p->path : "/";
  const uint64_t key = hash_bytes(path, strlen(path), (uint64_t)is_listed);
  if (map_get(&noted, key) != NULL)
    return;
  (void)map_set(&noted, key, &noted); /* out of memory only repeats the note */

  const char *aspect = "identity";
  int64_t stamp = 0;
  const int exists = lstat(path, &file) == 0;
  if (strchr(path, '\n') != NULL) { /* a note cannot hold this path */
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

void inputs_note_lookup(const struct place *p)
{
  note(p, 0);
}

void inputs_note_listing(const struct place *p)
{
  note(p, 1);
}

/* Moves from a script to its interpreter; resolving that path notes it. Returns 0 if there is none. */
static int go_to_interpreter(const struct thread *t, struct place *p)
{
  char real[PATH_MAX], line[LINE_BYTES] = {0};
  const int fd = S_ISREG(p->mode) ? open(place_real_path(t, p, real), O_RDONLY | O_CLOEXEC) : -1;
  if (fd < 0)
    return 0;
  const int is_script = read(fd, line, sizeof line - 1) > 2 && strncmp(line, "#!", 2) == 0;
  (void)close(fd);
  char *name = line + 2 + strspn(line + 2, " \t");
  name[strcspn(name, " \t\n")] = '\0';
  return is_script && place_resolve(t, AT_FDCWD, name, 0, p) == 0;
}

void inputs_note_interpreter(const struct thread *t, const struct place *script)
{
  if (!is_recording)
    return;
  struct place p = *script;
  for (int i = 0; i < MAX_INTERPRETERS && go_to_interpreter(t, &p); i++) {
  }
}
