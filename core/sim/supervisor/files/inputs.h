/* inputs.h - tells the simulator which real paths the `prepare` commands depend on, so that it can
 * reuse their image while none has changed. See TURN_NOTE_INPUT. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_INPUTS_H
#define HEARSAY_SIM_SUPERVISOR_FILES_INPUTS_H

/* Turns the recording on or off. While it is off, the functions below record nothing. */
void inputs_record(bool is_on);
bool inputs_are_recorded(void);

/* Records that the program looks up a real path, whether or not a file exists there. The root's
 * path is the empty string. */
void inputs_note_lookup(const char *path);

/* Records that the program lists a real folder. */
void inputs_note_listing(const char *path);

#endif
