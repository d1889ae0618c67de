/* inputs.h - the record of the files that this process has read or looked for, each with its state
 * at the first look. All threads share it. */
#ifndef HEARSAY_SIM_INPUTS_H
#define HEARSAY_SIM_INPUTS_H

#include "base/bytes.h"

/* Empties the record, and has sandboxed scripts add to it. No other thread may run. */
void inputs_begin(void);

/* Adds a path, whether or not there is such a file. Call it before reading the file. A path may
 * be left out if memory lacks, or if the record has over 20,000. */
void inputs_note(const char *path);

/* Keeps a path out of the record until inputs_begin, since this process writes that file. */
void inputs_ignore(const char *path);

/* Whether a file was written, made or removed since it was noted. O(files). */
int inputs_have_changed(void);

/* Appends all paths, or only those of changed files, each with a zero byte. Returns 0, or -1 on out
 * of memory. */
int inputs_list(struct bytes *paths, int only_changed);

#endif
