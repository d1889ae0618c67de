/* turn.h - the turn protocol, between the simulator and an engine that runs programs in virtual
 * time. The engines are lua/sim/engines/wasm and core/sim/supervisor.
 *
 * Each line on an engine's stdin names the two pipes of one more worker. A worker runs one node,
 * and writes one byte when it is ready. Then it answers each turn once its program waits. For
 * an engine that cannot include this file, the line has the text of turn_describe as a third word.
 *
 *   turn:   struct turn_head, the rules of the disk, a message or nothing, a newline
 *   answer: struct turn_answer, whole lines of stdout, whole lines of stderr
 *
 * If stdout has an unfinished line, a copy of its beginning follows the whole lines. After the lines
 * of stderr may come notes of the worker. Each is a byte of enum turn_note, a text without a newline,
 * and a zero byte.
 *
 * If an engine cannot go on, it writes the reason as the first line of its stderr, and exits. If
 * the program is at fault, that line begins with TURN_CODE_FOLLOWS and an enum ending. */
#ifndef HEARSAY_SIM_TURN_TURN_H
#define HEARSAY_SIM_TURN_TURN_H

#include "base/bytes.h"
#include "sim/disk/disk_rules.h"

#include <stdint.h>

enum turn_todo {
  TURN_START,   /* start the program, with no files */
  TURN_RESTART, /* start it after a kill, with the files that it had */
  TURN_KILL,
  TURN_RUN,
  TURN_POWER_OFF, /* kill it, and lose some of what it has not synced */
  TURN_KERNEL,    /* run only the sockets of a server that is paused or was killed */
  TURN_ZERO_TAIL, /* as TURN_POWER_OFF, but files keep their sizes, so lost appends read as zeros */
  TURN_DAMAGE,    /* change a file; the program does not run */
  TURN_DUMP       /* copy the node into a real folder; the answer has only notes */
};

struct turn_head {
  int64_t todo;
  int64_t now_ns;  /* the time since the start of the run, at the rate of the node's clock */
  int64_t wall_ns; /* the time since 1970, including the node's clock skew */
  union {
    uint64_t seed; /* the seed of the latest start or restart */
    /* in TURN_RUN: about one in `stalls` writes stalls its thread; 0 disables stalls */
    uint64_t stalls;
    struct disk_damage damage; /* in TURN_DAMAGE */
  };
  int64_t processor; /* the CPU on which the simulator waits for the answer, or -1 */
  int64_t sync_ns;   /* how long the node's disk takes for a sync */
  /* if set, report all calls to the disk, and keep the core dump of a crash */
  int64_t is_inspected;
  /* The length of the disk's rules (see disk_rules.h), which follow this struct. In place of the
   * rules, TURN_DAMAGE sends a file pattern and TURN_DUMP sends a folder, each followed by a zero
   * byte. */
  int64_t rule_bytes;
};

enum turn_status {
  TURN_RUNS = -1,
  TURN_FAILED = -2 /* a note says why */
};

/* Says what happens after a program has exited. */
enum turn_sequel {
  TURN_STAYS_DOWN,
  TURN_RESTARTS,
  TURN_LOOPS /* it restarts, but has exited within a second of starting several times in a row */
};

enum turn_note {
  TURN_NOTE_FAILURE = 'f',     /* an enum ending, then a message to print after the node's name */
  TURN_NOTE_REFUSAL = 'r',     /* the action that was refused, as in "called mkfifo" */
  TURN_NOTE_UNREACHABLE = 'u', /* an address outside the simulation that a server tried to reach */
  TURN_NOTE_DAEMON = 'D',      /* a program exited with status 0, and left a process running */

  /* A program has exited. The text has three numbers and a description, as in "1 0 3 exited with
   * status 3". The numbers are an enum turn_sequel, the signal or 0, and the exit status or 0. */
  TURN_NOTE_EXIT = 'R',
  /* A child of a program was killed by a signal that dumps core. The text has the format of
   * TURN_NOTE_EXIT. */
  TURN_NOTE_CRASH = 'K',

  /* Withdraws a refusal with the same text: the program went on to read its first input. */
  TURN_NOTE_SURVIVED = '+',

  /* These have no text. */
  TURN_NOTE_SHUT_DOWN = 'H', /* all programs have ended after SIGTERM */
  TURN_NOTE_RESET = 'C',     /* a fault has reset a connection */
  TURN_NOTE_TIMER = 'm',     /* the whole seconds of a long sleep or time-out */
  TURN_NOTE_BUSY = 'B',      /* a server has used its processor for most of the last second */

  /* The text of these notes is a TCP port. Each note is sent once in a run. */
  TURN_NOTE_LISTENS = 'p',
  TURN_NOTE_LISTENS_LOCALLY = 'q', /* on an address that other hosts cannot reach */

  /* These have no text. The simulator counts them. */
  TURN_NOTE_SYNC = 'Y',
  TURN_NOTE_STALL = 'T',
  TURN_NOTE_ZERO_TAIL = 'Z',

  TURN_NOTE_DISK = 'd',      /* a report, see disk_rules.h */
  TURN_NOTE_DAMAGE = 'g',    /* the path of the file that TURN_DAMAGE has changed */
  TURN_NOTE_DISK_STEP = 'c', /* see disk_trace.h */

  /* These notes answer TURN_DUMP. */
  TURN_NOTE_CORE = 'k', /* the name of a core file, a space, and the path of its executable */
  TURN_NOTE_DUMP_FAILED = 'e', /* an error message */

  /* The text of these notes is a path. Each note is sent once in a run. */
  TURN_NOTE_PROGRAM = 'x', /* a real program or library that the node has run */
  TURN_NOTE_WROTE = 'w',
  /* the node looked for a missing file, or opened or read one of its own files */
  TURN_NOTE_SOUGHT = 's',
  TURN_NOTE_READ_BACK = 'b', /* the node read data that it wrote before a restart */
  TURN_NOTE_LOCKED = 'l',    /* the node locked the file with a blocking call */
  /* the node was refused a __pycache__ folder, or a file in such a folder */
  TURN_NOTE_BYTECODE = 'y',

  /* Names a real path that `prepare` depends on, as "ASPECT STAMP PATH". The aspect is "identity"
   * or "content" (base/stamp.h), or "unknown" if no stamp would show a change. The stamp of a
   * missing file is 0. */
  TURN_NOTE_INPUT = '<',

  /* These notes answer TURN_POWER_OFF, and their text is a path. */
  TURN_NOTE_LOST_WRITES = 'W',
  TURN_NOTE_LOST_NAME = 'N', /* a creation or a rename */
  TURN_NOTE_LOST_REMOVAL = 'V'
};

enum { TURN_UNFINISHED_BYTES = 400, TURN_CODE_FOLLOWS = 1 };

struct turn_answer {
  int64_t wake_ns; /* when the program wants to run again */
  int64_t status;  /* its exit status, or an enum turn_status */
  int64_t out_bytes, err_bytes;
  int64_t lost_writes; /* after TURN_POWER_OFF: how many changes of bytes or names were undone */
  /* how often the program read any clock, and the wall clock, in this turn */
  int64_t clock_readings, wall_readings;
  /* The bytes on stdin that the program has not read yet. An engine whose programs take no virtual
   * time may leave this at 0. */
  int64_t unread_bytes;
  /* 1 if the program is in the middle of some work, and 0 if it waits for input or for a timer. Such
   * an engine may leave this at 0 too. */
  int64_t is_busy;
};

/* Appends the layout of both structs, and the constants, as JSON without spaces:
 *
 *   {"head":{"bytes":56,"todo":0,..},"answer":{..},"codes":{"TURN_START":0,..}}
 *
 * Each field has its offset. Returns 0, or -1 on out of memory. */
[[nodiscard]] int turn_describe(struct bytes *to);

#endif
