/* process.h - a child process that reads and writes lines. It dies when this process ends. */
#ifndef HEARSAY_SIM_MEMBERS_PROCESS_H
#define HEARSAY_SIM_MEMBERS_PROCESS_H

#include "base/bytes.h"
#include "base/error.h"
#include "wire/lines.h"

#include <poll.h>
#include <stdint.h>
#include <sys/types.h>

enum { PROCESS_LINE_BYTES = 64 << 20 }; /* the longest line that a process may write */
enum process_stream { PROCESS_OUT, PROCESS_ERR, PROCESS_STREAMS };

struct process {
  int is_clean_exit;         /* process_ended has found the exit status 0 */
  pid_t pid;                 /* 0: not running */
  int in;                    /* write end of its standard input; -1: closed */
  int from[PROCESS_STREAMS]; /* read ends; -1: closed */
  struct bytes input;        /* lines that wait for room in the pipe */
  size_t written;            /* of the input */
  uint64_t taken;            /* bytes written to it since its start */
  struct lines lines[PROCESS_STREAMS];
};

/* Starts the program words[0], from PATH if its name has no slash. The list ends with NULL. Returns
 * 0; or -1 with `e` filled, and then there is nothing to free. */
[[nodiscard]] int process_start(struct process *p, char *const *words, struct error *e);

/* Kills and reaps the process if it runs, and frees its pipes and buffers. */
void process_kill(struct process *p);

/* Closes its input, waits up to 10 s for the end of its stderr, and then does process_kill. */
void process_finish(struct process *p);

/* Sends SIGSTOP or SIGCONT to the process and its children. */
void process_pause(struct process *p, int is_paused);

/* Pauses a process that has just started, but not its children. Use it if SIGCONT may follow at
 * once: if a group gets both signals during one fork, Linux leaves the new child stopped. */
void process_hold(struct process *p);

/* Queues a line and a newline for its input. Returns 0; or -1 on out of memory, and adds
 * nothing. */
[[nodiscard]] int process_feed(struct process *p, struct slice line);

/* Writes as much of the queued input as fits. Returns 0, or -1 if it has closed its input. */
[[nodiscard]] int process_flush(struct process *p);

/* The number of queued bytes. */
static inline size_t process_backlog(const struct process *p)
{
  return p->input.length - p->written;
}

/* The queued bytes, and those in the pipe if the system tells. */
size_t process_unread(const struct process *p);

/* Fills in the descriptors to poll: its output, its stderr, and its input if any is queued. */
enum { PROCESS_FDS = 3 };
void process_list(const struct process *p, struct pollfd *fds);

/* Reads once from a stream. Returns 1 if it read something, 0 if nothing is there, -1 at the end,
 * or PROCESS_NO_MEMORY, which loses no data. */
enum { PROCESS_NO_MEMORY = -2 };
[[nodiscard]] int process_read(struct process *p, enum process_stream stream);

/* Takes the next line of a stream, as lines_next does. The last line needs no newline. */
enum lines_result process_next(struct process *p, enum process_stream stream, struct slice *line);

/* For a process whose output has ended: reaps it, kills its children, and describes its end, as in
 * "exited with status 1". Returns 0, or -1 if it still runs after 0.1 s. */
[[nodiscard]] int process_ended(struct process *p, struct error *how);

#endif
