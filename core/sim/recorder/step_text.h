/* step_text.h - writes one step as a line of JSON: its fields, and then a list of events. */
#ifndef HEARSAY_SIM_RECORDER_STEP_TEXT_H
#define HEARSAY_SIM_RECORDER_STEP_TEXT_H

#include "base/bytes.h"

struct step_place {
  char file[256];
  int line;     /* 0 if the source location is unknown */
  int64_t call; /* distinguishes the active calls of a task; 0 if unknown */
};

/* A zeroed struct is empty. The owner frees `out`. */
struct step_text {
  struct bytes out;
  size_t events;
  char file[256]; /* the file of the last place that was written */
  int result;     /* -1 after out of memory */
};

/* Begins the text of a new step, and discards the text of the previous step. */
void step_text_open(struct step_text *t, const char *cause);

/* Begins the next event. `at` may be NULL. */
void step_text_event(struct step_text *t, const char *kind, const struct step_place *at);

/* These functions add fields to the latest event, or to the step if it has no event yet.
 * step_text_place leaves out the file if it is the same as in the previous place. */
void step_text_number(struct step_text *t, const char *key, int64_t value);
void step_text_string(struct step_text *t, const char *key, struct slice value);
void step_text_flag(struct step_text *t, const char *key, bool is_set);
void step_text_place(struct step_text *t, const struct step_place *at);

void step_text_close(struct step_text *t);

#endif
