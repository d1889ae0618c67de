/* inputs.h - tells the simulator which real paths the `prepare` commands depend on, so that it can
 * reuse their image while none has changed. See TURN_NOTE_INPUT. */
#ifndef HEARSAY_SUPERVISOR_FILES_INPUTS_H
#define HEARSAY_SUPERVISOR_FILES_INPUTS_H

#include "supervisor/files/place.h"

/* Begins or ends the recording. Without it, the functions below do nothing. */
void inputs_record(int is_on);

/* The program is about to learn what is at a real place, which may be nothing. */
void inputs_note_lookup(const struct place *p);

/* It is about to list a real folder. */
void inputs_note_listing(const struct place *p);

/* It is about to run a file. The kernel opens the interpreter of a script without a system call. */
void inputs_note_interpreter(const struct thread *t, const struct place *script);

#endif
