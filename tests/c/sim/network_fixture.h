/* network_fixture.h - a network of the nodes a, b and c, the service s and the client k. It records
 * the messages that arrive. Times are in milliseconds since the start. All functions assert. */
#ifndef HEARSAY_TESTS_NETWORK_FIXTURE_H
#define HEARSAY_TESTS_NETWORK_FIXTURE_H

#include "sim/network/network.h"

struct network_fixture {
  struct schedule schedule;
  struct network network;
  int64_t start_us;
  struct bytes arrived; /* "receiver:text@time " for each message */
};

/* Latency is constant. */
void network_open(struct network_fixture *f, int head_of_line);
void network_close(struct network_fixture *f);

struct endpoint *network_of(struct network_fixture *f, char name);

/* Sends a text with this latency. */
void network_tell(struct network_fixture *f, char from, char to, const char *text,
                  int64_t latency_ms);

/* Lets time pass until then. */
void network_pass(struct network_fixture *f, int64_t until_ms);

/* These messages have arrived since the last check; "" for none. */
void assert_arrived(struct network_fixture *f, const char *expected);

void assert_counts(struct network_counts counts, uint64_t sent, uint64_t received);

#endif
