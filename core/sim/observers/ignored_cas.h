/* ignored_cas.h - finds the handlers of scripts that acknowledge a request although its last
 * compare-and-set at a key-value service has failed.
 *
 * Only a cas that follows a read counts: its failure drops a change that was computed from that
 * read. A cas without a read, as in an election, is meant to fail.
 *
 * It tracks four steps of each handler: its read, the cas that it sends, the service's answer, and
 * the handler's own reply. A `task` identifies a running handler,
 * and is never dereferenced. */
#ifndef HEARSAY_SIM_OBSERVERS_IGNORED_CAS_H
#define HEARSAY_SIM_OBSERVERS_IGNORED_CAS_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/map.h"

enum { IGNORED_CAS_LINES = 16, IGNORED_CAS_TYPE_BYTES = 64 };

/* A line whose cas has failed in the handler of one type of request. */
struct failed_cas {
  struct error place; /* the script's file and line */
  char type[IGNORED_CAS_TYPE_BYTES];
  uint64_t acknowledged; /* the requests that got an "_ok" after such a failure */
};

/* A zeroed struct is empty. Further lines, and types with longer names, are ignored. Out of memory
 * only costs the evidence. */
struct ignored_cas {
  struct failed_cas lines[IGNORED_CAS_LINES];
  size_t count;

  /* private */
  struct map tasks; /* for each task that has read from a store, its state */
};

void ignored_cas_free(struct ignored_cas *c);

/* Forgets a task's last cas, when it begins a new request or when the cas has timed out. */
void ignored_cas_forget(struct ignored_cas *c, const void *task);

/* Looks at a message that the handler of a request sends. */
void ignored_cas_note_sent(struct ignored_cas *c, const void *task, struct slice dest,
                           struct slice line);

/* Looks at the reply to a task's call. Returns whether that call was a cas that has failed; the
 * caller then passes its place to ignored_cas_note_failure. */
bool ignored_cas_has_failed(struct ignored_cas *c, const void *task, struct slice reply);

/* Notes where a cas has failed in the handler of a request of this type. */
void ignored_cas_note_failure(struct ignored_cas *c, const void *task, struct slice type,
                              const char *place);

#endif
