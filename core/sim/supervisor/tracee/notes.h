/* notes.h - what the next answer tells the simulator beside the program's output (sim/turn/turn.h).
 * Most notes are about refusals, of which there are two kinds:
 *
 * - Runtimes try some calls and files, and do without them. We decline those silently. The user
 *   hears of one only if the program ends with its error.
 * - All other refusals are a warning, unless the program survives them at its start. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_NOTES_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_NOTES_H

#include "sim/supervisor/tracee/node.h"
#include "sim/turn/turn.h"

/* Resets the notes for a new run. */
void notes_reset(void);
/* Forgets the refusals of the previous start, before the program starts again in the same run. */
void notes_restart(void);

/* Adds a note to the next answer. */
void notes_add(enum turn_note kind, const char *text);

/* Adds a note, unless the run has already had the same note, or very many notes of this kind. */
void notes_add_once(enum turn_note kind, const char *text);

/* Warns of a refusal, and returns -error. The text follows "it", as in "called mknod". With an
 * error of 0 the warning stays, even if the program survives. */
[[gnu::format(printf, 2, 3)]] int notes_refuse(int error, const char *format, ...);

/* Records that the program has begun to read its input. It has survived the refusals during its
 * start, so their warnings are withdrawn. */
void notes_reads_input(void);

/* Remembers a silent refusal, and returns -error. `clue` is text that a program is likely to print
 * if it ends because of this refusal. */
[[gnu::format(printf, 3, 4)]] int notes_decline(int error, const char *clue, const char *format,
                                                ...);

/* Call this when the program has ended. It warns of the latest silent refusal if `last_words`, the
 * program's last output, contains the clue of that refusal. */
void notes_explain_end(struct slice last_words);

/* Moves the notes to the end of an answer. Returns 0, or -1 on out of memory. */
[[nodiscard]] int notes_move(struct bytes *to);

#endif
