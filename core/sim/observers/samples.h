/* samples.h - keeps a sample of the latest messages, so that a message storm can be explained. */
#ifndef HEARSAY_SIM_OBSERVERS_SAMPLES_H
#define HEARSAY_SIM_OBSERVERS_SAMPLES_H

#include "base/bytes.h"

#include <stdint.h>

enum {
  SAMPLES_KEPT = 64,
  SAMPLES_STRIDE = 61, /* a prime, so that a repeating sequence is sampled at every position */
  SAMPLES_BYTES = 400
};

/* Initialize it with zeroes. */
struct samples {
  uint64_t seen;
  char lines[SAMPLES_KEPT][SAMPLES_BYTES]; /* abridged and unordered; unused entries are empty */
};

/* Counts a message. Every SAMPLES_STRIDE-th message replaces the oldest sample. */
void samples_see(struct samples *s, struct slice line);

#endif
