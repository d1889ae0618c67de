/* inputs.h - records the files that this process has read or looked for, so that `watch` can tell
 * when one of them changes. Each file is compared with its state when it was first recorded. All
 * threads share the record. */
#ifndef HEARSAY_SIM_INPUTS_H
#define HEARSAY_SIM_INPUTS_H

#include "base/bytes.h"

/* Empties the record. From then on, every file that a sandboxed script tries to load is added
 * automatically. No other thread may be running. */
void inputs_begin(void);

/* Adds a path, whether or not the file exists. Call it before reading the file. The path may be
 * left out on out of memory, or if the record has over 20,000 paths. */
void inputs_note(const char *path);

/* Excludes a path until the next inputs_begin. Use it for files that this process writes itself. */
void inputs_ignore(const char *path);

/* Returns whether any recorded file was written, created or removed since it was recorded.
 * O(files). */
bool inputs_have_changed(void);

/* Appends all recorded paths to `paths`, or only those of changed files. Each path ends with a zero
 * byte. Returns 0, or -1 on out of memory. */
[[nodiscard]] int inputs_list(struct bytes *paths, int only_changed);

#endif
