/* processes.h - the userdata of a child process. processes.c has its methods. */
#ifndef HEARSAY_LIVE_PROCESSES_H
#define HEARSAY_LIVE_PROCESSES_H

#include "live/input.h"
#include "sim/members/process.h"

#define PROCESS_TYPE "live.process"

enum { END_BYTES = 4096 }; /* we keep this much of each end of a line that is too long */

struct program {
  struct process process;
  struct input input;
  char head[END_BYTES]; /* the start of the overlong line that is being skipped */
  size_t skipped;       /* the bytes skipped of that line; 0 if there is no such line */
};

/* The bytes of input that have not been written to the program yet. */
static inline size_t program_backlog(const struct program *p)
{
  return process_backlog(&p->process) + input_deferred_bytes(&p->input);
}

#endif
