/* core_file.h - writes a stopped process as an ELF core file, without changing the process. The
 * kernel writes a core file only when a process ends, and only where the machine's settings say. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_CORE_FILE_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_CORE_FILE_H

#include "sim/supervisor/tracee/node.h"

#include <limits.h>
#include <signal.h>

struct core_file {
  int fd;
  char program[PATH_MAX]; /* the executable, which a debugger needs too */
};

/* Writes the process of a thread into the empty file core->fd, with that thread first, and sets
 * core->program. `fatal` is the signal that is about to end it, or NULL. Returns 0, or -1 with
 * errno set. */
[[nodiscard]] int core_file_write(struct core_file *core, const struct thread *first,
                                  const siginfo_t *fatal);

/* Returns whether the default effect of a signal includes a core file. */
bool core_file_is_due(int signal_number);

/* Saves the core of a process that is about to crash. The core is kept in memory, and replaces any
 * earlier core. */
void core_file_keep_crash(const struct thread *t, const siginfo_t *fatal);

/* Returns the core that core_file_keep_crash has saved, or NULL. */
const struct core_file *core_file_of_crash(void);

void core_file_forget_crash(void);

#endif
