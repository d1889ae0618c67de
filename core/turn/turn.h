/* turn.h - the turn protocol, between the simulator and an engine that runs programs in virtual
 * time. The engines are lua/sim/engines/wasm and core/supervisor.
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
#ifndef HEARSAY_TURN_TURN_H
#define HEARSAY_TURN_TURN_H

#include "base/bytes.h"
#include "disk/disk_rules.h"

#include <stdint.h>

enum turn_todo {
  TURN_START,   /* start the program, with no files */
  TURN_RESTART, /* start it after a kill, with the files that it had */
  TURN_KILL,
  TURN_RUN,
  TURN_POWER_OFF, /* kill it, and lose some of what it has not synced */
  TURN_KERNEL,    /* a server is paused or was killed, so only its sockets go on */
  TURN_ZERO_TAIL, /* as TURN_POWER_OFF, but files keep their sizes, so lost appends read as zeros */
  TURN_DAMAGE,    /* change a file; the program does not run */
  TURN_DUMP       /* copy the node into a real folder; the answer has only notes */
};

struct turn_head {
  int64_t todo;
  int64_t now_ns;  /* since the start of the run, at the rate of the node's clock */
  int64_t wall_ns; /* since 1970, with the node's skew */
  union {
    uint64_t seed;   /* of the latest start or restart */
    uint64_t stalls; /* in TURN_RUN: about one in so many writes stalls its thread; 0: none */
    struct disk_damage damage; /* in TURN_DAMAGE */
  };
  int64_t processor;    /* on which the simulator waits for the answer, or -1 */
  int64_t sync_ns;      /* how long the node's disk takes for a sync */
  int64_t is_inspected; /* report all calls to the disk, and keep the core of a crash */
  int64_t rule_bytes; /* see disk_rules.h. In their place TURN_DAMAGE has a pattern, and TURN_DUMP a
                       * folder, each with a zero byte */
};

enum turn_status {
  TURN_RUNS = -1,
  TURN_FAILED = -2 /* a note says why */
};

/* What follows the exit of a program. */
enum turn_sequel {
  TURN_STAYS_DOWN,
  TURN_RESTARTS,
  TURN_LOOPS /* it restarts, and has ended within a second of its start several times in a row */
};

enum turn_note {
  TURN_NOTE_FAILURE = 'f',     /* an enum ending, then a sentence that follows the node's name */
  TURN_NOTE_REFUSAL = 'r',     /* what the program did, as in "called mkfifo" */
  TURN_NOTE_UNREACHABLE = 'u', /* an address outside the simulation that a server has tried */
  TURN_NOTE_DAEMON = 'D',      /* a program has succeeded, and left a process behind */

  /* Three numbers and words, as in "1 0 3 exited with status 3". The first is an enum turn_sequel,
   * the second the signal or 0, the third the status or 0. */
  TURN_NOTE_EXIT = 'R',
  TURN_NOTE_CRASH =
    'K', /* the same, for a child of a program that a signal with a core has ended */

  /* Withdraws a refusal with the same text: the program went on to read its first input. */
  TURN_NOTE_SURVIVED = '+',

  /* These have no text. */
  TURN_NOTE_SHUT_DOWN = 'H', /* all programs have ended after SIGTERM */
  TURN_NOTE_RESET = 'C',     /* a fault has reset a connection */
  TURN_NOTE_TIMER = 'm',     /* the whole seconds of a long sleep or time-out */
  TURN_NOTE_BUSY = 'B',      /* a server has used its processor for most of the last second */

  /* These have a TCP port, and come once in a run. */
  TURN_NOTE_LISTENS = 'p',
  TURN_NOTE_LISTENS_LOCALLY = 'q', /* on an address that other hosts cannot reach */

  /* These have no text. The simulator counts them. */
  TURN_NOTE_SYNC = 'Y',
  TURN_NOTE_STALL = 'T',
  TURN_NOTE_ZERO_TAIL = 'Z',

  TURN_NOTE_DISK = 'd',      /* a report, see disk_rules.h */
  TURN_NOTE_DAMAGE = 'g',    /* the path of the file that TURN_DAMAGE has changed */
  TURN_NOTE_DISK_STEP = 'c', /* see disk_trace.h */

  /* These answer TURN_DUMP. */
  TURN_NOTE_CORE = 'k', /* the name of a core file, a space, and the path of its executable */
  TURN_NOTE_DUMP_FAILED = 'e', /* a sentence */

  /* These have a path, and come once in a run. */
  TURN_NOTE_PROGRAM = 'x', /* a real program or library that it has run */
  TURN_NOTE_WROTE = 'w',
  TURN_NOTE_SOUGHT =
    's', /* it looked for a file that is missing, or opened or read one of its own */
  TURN_NOTE_READ_BACK = 'b', /* it read what it wrote before a restart */
  TURN_NOTE_LOCKED = 'l',    /* with a call that would wait for the lock */
  TURN_NOTE_BYTECODE = 'y',  /* it was refused a __pycache__, or a file in one */

  /* "ASPECT STAMP PATH": a real path that `prepare` depends on. The aspect is "identity" or
   * "content" (base/stamp.h), or "unknown" if no stamp would show a change. 0 stamps a missing file. */
  TURN_NOTE_INPUT = '<',

  /* These have a path, and answer TURN_POWER_OFF. */
  TURN_NOTE_LOST_WRITES = 'W',
  TURN_NOTE_LOST_NAME = 'N', /* a creation or a rename */
  TURN_NOTE_LOST_REMOVAL = 'V'
};

enum { TURN_UNFINISHED_BYTES = 400, TURN_CODE_FOLLOWS = 1 };

struct turn_answer {
  int64_t wake_ns; /* when the program wants to run again */
  int64_t status;  /* its exit status, or an enum turn_status */
  int64_t out_bytes, err_bytes;
  int64_t lost_writes; /* after TURN_POWER_OFF: how many changes of bytes or names it has undone */
  int64_t clock_readings, wall_readings; /* in this turn: of any clock, and of the wall clock */
  int64_t unread_bytes; /* of its stdin; an engine whose programs take no time may leave it 0 */
};

/* Appends the layout of both structs, and the constants, as JSON without spaces:
 *
 *   {"head":{"bytes":56,"todo":0,..},"answer":{..},"codes":{"TURN_START":0,..}}
 *
 * Each field has its offset. Returns 0, or -1 on out of memory. */
int turn_describe(struct bytes *to);

#endif
