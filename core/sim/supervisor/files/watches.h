/* watches.h - the events of inotify. The kernel does not know the names of the node's files, so we
 * make the events. Only the node's own calls cause any, and a watch follows a path, not its hard links.
 * IN_ACCESS and IN_CLOSE come only for files that the node has written, and pread causes no event.
 *
 * The program's descriptor is a pipe with a copy of the first events, for poll and FIONREAD. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_WATCHES_H
#define HEARSAY_SIM_SUPERVISOR_FILES_WATCHES_H

#include "sim/supervisor/files/tree.h"

#include <sys/inotify.h>

struct watcher; /* the instance that inotify_init creates */

void watches_reset(void);

/* Makes a watcher, which owns the writing end of its pipe. */
void watches_open(int pipe);

/* Returns the watcher behind a descriptor, from its fstat; or NULL. */
struct watcher *watches_find(const struct stat *file);

/* Adds or changes a watch, as inotify_add_watch does. Returns its id, or -errno. */
int watches_add(struct watcher *w, const char *path, uint32_t mask);
/* Removes a watch, as inotify_rm_watch does. Returns 0, or -errno. */
int watches_remove(struct watcher *w, int id);

/* Returns the queued events. */
struct slice watches_events(const struct watcher *w);
/* Removes the first `count` bytes of the queued events. `copy` is the reading end of the pipe. */
void watches_consume(struct watcher *w, size_t count, int copy);

/* The watches_note functions queue the events for an action of the program. `mode` is the mode of
 * the file. */
void watches_note(const char *path, mode_t mode, uint32_t event);
void watches_note_content(const struct content *c, uint32_t event);
void watches_note_open(const char *path, mode_t mode, struct content *own);
void watches_note_removal(const char *path, mode_t mode);

/* Queues the events of a rename. If two files are exchanged, `exchanged_mode` is the mode of the
 * second file. Otherwise it is 0. */
void watches_note_move(const char *from, const char *to, mode_t mode, mode_t exchanged_mode);

/* Reports the files that were closed. Call it after a thread has run. */
void watches_collect_closes(void);

#endif
