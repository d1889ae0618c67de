/* inputs.h - tells the simulator which real paths the `prepare` commands depend on, so that it can
 * reuse their image while none has changed. See TURN_NOTE_INPUT. */
#ifndef HEARSAY_SUPERVISOR_FILES_INPUTS_H
#define HEARSAY_SUPERVISOR_FILES_INPUTS_H

/* Begins or ends the recording. Without it, the functions below do nothing. */
void inputs_record(int is_on);
int inputs_are_recorded(void);

/* The program is about to learn what is at a real path, if anything. The root's path is empty. */
void inputs_note_lookup(const char *path);

/* It is about to list a real folder. */
void inputs_note_listing(const char *path);

#endif
