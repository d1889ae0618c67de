/*
 * wakes.h - records the "wake" of each message that a script sends. A wake is the event that had
 * woken the sending task: a message, a timer, or the end of a sleep or an RPC.
 *
 * A task that is spawned or notified inherits the wake of the task that spawned or notified it. So
 * a timer is still named as the cause if its function spawns the sender. The records are kept
 * outside the nodes, so they change neither the nodes' memory nor the run. Once memory runs out or
 * the records reach WAKES_MAX_BYTES, later messages have no wake.
 */
#ifndef HEARSAY_SIM_OBSERVERS_WAKES_H
#define HEARSAY_SIM_OBSERVERS_WAKES_H

#include "base/bytes.h"
#include "base/map.h"
#include "node/observer.h"

enum { WAKES_MAX_BYTES = 16 << 20 };

enum wake_kind {
  WAKE_UNKNOWN,
  WAKE_MESSAGE,
  WAKE_PERIODIC_TIMER,
  WAKE_TIMER,
  WAKE_SLEEP,
  WAKE_REPLY,
  WAKE_RPC_TIME_OUT,
  WAKE_CONDITION_TIME_OUT,
  WAKE_KINDS
};

/* The event that woke a task. The struct has no padding, so that memcmp can compare two wakes.
 * Times are on the clock of the world. */
struct wake {
  enum wake_kind kind;
  int32_t line;        /* the line at which the wait began; 0 in the library, and for a message */
  uint32_t name;       /* the message's type, or the file of a wait in a module; see wakes_name */
  uint32_t count;      /* how many waits in a row began at this place */
  int64_t duration_us; /* the period, the delay or the time-out */
  int64_t began_us;    /* when the last of those waits began */
  int64_t first_us;    /* when the first of those waits began */
  /* If a loop has come back to this place after waiting at one other place, these fields say when
   * its previous series of waits at this place began and ended. Otherwise both are 0. */
  int64_t previous_from_us, previous_to_us;
};

/* A zeroed struct is valid and empty. All fields are private. */
struct wakes {
  struct bytes sent;     /* an array of struct sent_wake, in the order of the messages' ids */
  struct map by_address; /* maps a task or a timer to its struct kept_wake */
  struct kept_wake *kept;
  struct bytes names; /* each ends with a zero byte */
  struct map by_name; /* maps the hash of a name to its offset in `names`, plus 1 */
  bool has_stopped;
};

void wakes_free(struct wakes *w);

/* Observes one node. */
struct wake_watch {
  struct wakes *wakes;
  const char *script;    /* the path of the node's script */
  const int64_t *now_us; /* the clock of the world */
};

/* Takes an event of the watched node. */
void wakes_note(const struct wake_watch *watch, const struct node_event *event);

/* Records that the task `t` has sent the message `id`. Ids must grow from call to call. */
void wakes_note_send(struct wakes *w, const struct task *t, uint64_t id);

/* Returns what had woken the sender of a message, or NULL if that is unknown. */
const struct wake *wakes_find(const struct wakes *w, uint64_t id);

/* Returns the text of a wake's `name`, or NULL if it has none. */
const char *wakes_name(const struct wakes *w, const struct wake *wake);

#endif
