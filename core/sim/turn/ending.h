/*
 * ending.h - the reasons why a run can end early.
 *
 * The world and the engines attach one of these codes to each failure, so that no caller has to
 * parse the error message. The codes are letters, because they are sent in the text of a note of
 * the turn protocol.
 */
#ifndef HEARSAY_SIM_TURN_ENDING_H
#define HEARSAY_SIM_TURN_ENDING_H

enum ending {
  ENDING_NONE = 0,
  ENDING_INTERRUPTED = 'i',

  /* The program is at fault. */
  ENDING_EXITED = 'x', /* the program exited, or a signal killed it */
  ENDING_ENDLESS_LOOP = 'e',
  ENDING_LONG_LINE = 'l',
  ENDING_BROKEN_FACT = 'f',
  ENDING_STORM = 's',
  ENDING_STANDSTILL = 't', /* virtual time does not advance */

  /* The run hit a limit of the simulator or of the machine, so it cannot be judged. */
  ENDING_NOT_STARTED = 'N',
  ENDING_BLOCKED_CALL = 'B',
  ENDING_BUSY_THREAD = 'T',   /* a thread spins; in real time, another thread might release it */
  ENDING_HEAVY_TRAFFIC = 'H', /* see observers/circling.h */
  ENDING_ENGINE = 'E',        /* the engine has exited, or has reached a limit */
  ENDING_NO_MEMORY = 'M'      /* the simulator ran out of memory */
};

#endif
