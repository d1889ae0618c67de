/* dump.h - answers TURN_DUMP: copies the node into a real folder, and changes nothing.
 *
 *   files/PATH      its own files, as its programs would read them now
 *   NAME.ID.core    each process that runs
 *   crash.core      the latest process that has crashed */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_DUMP_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_DUMP_H

/* Writes the dump into `folder`, which must exist and contain none of the names above. Adds a
 * TURN_NOTE_CORE for each core file, and a TURN_NOTE_DUMP_FAILED for each file that it cannot
 * write. */
void dump_node(const char *folder);

#endif
