/* messages.h - waits for, receives and sends the messages of a connection. */
#ifndef HEARSAY_LIVE_MESSAGES_H
#define HEARSAY_LIVE_MESSAGES_H

#include "live/connection.h"
#include "live/processes.h"

enum {
  PROCESSES_MAX = 2,
  LOOK_US = 50 * 1000 /* the longest wait before a check for interrupts */
};

/* Collects the arguments from `first` on, which are processes or nil. Returns how many processes
 * there are, at most PROCESSES_MAX. Raises. */
int messages_check_processes(lua_State *L, int first, struct program **programs);

/* Writes what is queued for NATS and the processes, waits for at most LOOK_US, and reads. Returns
 * true if there was only traffic of NATS and of the first process's input and output. Returns false
 * after a time-out, a signal, the end of a stream, or any other output of a process. */
bool messages_turn(struct connection *c, struct program *const *programs, int count,
                   int64_t wait_us);

/* Pushes the results of `connection:wait`, and returns their number. */
int messages_push_state(lua_State *L, const struct connection *c);

/* Returns the next message that has come, or NULL. It stays the next until connection_drop_first. */
natsMsg *messages_peek(struct connection *c);

/* Queues a message for the server. `inbox` may be NULL. Fills `why` unless it returns NATS_OK. */
[[nodiscard]] natsStatus messages_publish(struct connection *c, const char *subject,
                                          const char *inbox, struct slice text, struct error *why);

/* The methods. */
int messages_ask(lua_State *L);
int messages_had_no_receiver(lua_State *L);
int messages_next(lua_State *L);
int messages_send(lua_State *L);
int messages_subscribe(lua_State *L);
int messages_unsent(lua_State *L);
int messages_unsubscribe(lua_State *L);
int messages_wait(lua_State *L);

#endif
