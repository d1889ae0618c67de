/* ending.h - why a run ended early. The world and the engines give one of these codes with each
 * failure, so that nobody has to read its sentence. The codes are letters, since a note of the turn
 * protocol carries them. */
#ifndef HEARSAY_TURN_ENDING_H
#define HEARSAY_TURN_ENDING_H

enum ending {
  ENDING_NONE = 0,
  ENDING_INTERRUPTED = 'i',

  /* The program is at fault. */
  ENDING_EXITED = 'x', /* by itself, or by a signal */
  ENDING_ENDLESS_LOOP = 'e',
  ENDING_LONG_LINE = 'l',
  ENDING_BROKEN_FACT = 'f',
  ENDING_STORM = 's',
  ENDING_STANDSTILL = 't', /* virtual time does not advance */

  /* A limit of the simulator or of the machine: the run cannot be judged. */
  ENDING_NOT_STARTED = 'N',
  ENDING_BLOCKED_CALL = 'B',
  ENDING_BUSY_THREAD = 'T', /* it spins, and in real time another thread might end that */
  ENDING_ENGINE = 'E',      /* the engine has ended, or has met a limit */
  ENDING_NO_MEMORY = 'M'    /* in the simulator */
};

#endif
