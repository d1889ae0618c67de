/* step_text.h - writes one step as a line of JSON: its fields, and then a list of events. */
#ifndef HEARSAY_SIM_RECORDER_STEP_TEXT_H
#define HEARSAY_SIM_RECORDER_STEP_TEXT_H

#include "base/bytes.h"

struct step_place {
  char file[256];
  int line;     /* 0: there is no place */
  int64_t call; /* differs for the calls of a task that are under way at once; 0: unknown */
};

/* All zeroes is empty. The owner frees `out`. */
struct step_text {
  struct bytes out;
  size_t events;
  char file[256]; /* of the latest place */
  int result;     /* -1 after out of memory */
};

/* Drops the last step. */
void step_text_open(struct step_text *t, const char *cause);

/* Begins the next event. `at` may be NULL. */
void step_text_event(struct step_text *t, const char *kind, const struct step_place *at);

/* These add fields to the latest event, or to the step if it has none yet. A place leaves out its
 * file if the one before it has the same. */
void step_text_number(struct step_text *t, const char *key, int64_t value);
void step_text_string(struct step_text *t, const char *key, struct slice value);
void step_text_flag(struct step_text *t, const char *key, int is_set);
void step_text_place(struct step_text *t, const struct step_place *at);

void step_text_close(struct step_text *t);

#endif
