#include "sim/storms.h"

#include "sim/observers/content.h"

#include <inttypes.h>

#define FORWARDS_DUPLICATES "The usual cause is a node that forwards a value which it already has"
#define ANSWERS_ALL "The usual cause is a handler that answers each message with another"

/* Under the supervisor each turn takes some microseconds, so time does not stand still for a program
 * that answers itself for ever, as `cat` does. But its run would take hours. */
static bool is_soliloquy(struct member *m, const struct endpoint *to)
{
  enum { MOST_A_SECOND = 20000, SECOND_US = 1000000 };
  const int64_t second = to->network->schedule->now_us / SECOND_US;
  if (to != m->endpoint || !m->is_native)
    return false;
  m->self_sends = second == m->self_second ? m->self_sends + 1 : 1;
  m->self_second = second;
  return m->self_sends == MOST_A_SECOND;
}

static enum ending see_circling(struct network *n, uint64_t link, struct slice line,
                                struct error *sign)
{
  const enum circling_sign seen = circling_see(&n->circling, link, line, n->schedule->now_us);
  if (seen == CIRCLING_HARMLESS)
    return ENDING_NONE;
  if (seen == CIRCLING_STORM) {
    error_set(sign, "messages circle without end. " ANSWERS_ALL ", even if it brought nothing new");
    return ENDING_STORM;
  }
  struct error type;
  content_type(line, &type);
  error_set(
    sign,
    "%.40s messages of %zu bytes circle too fast to simulate, and may be a storm. " ANSWERS_ALL
    ". If that is intended, raise --latency",
    type.text, line.length);
  return ENDING_HEAVY_TRAFFIC;
}

static enum ending see_repeats(struct member *m, const struct endpoint *to, struct slice line,
                               struct error *sign)
{
  struct network *n = to->network;
  const int64_t now_us = n->schedule->now_us;
  const uint64_t link = links_key(m->endpoint->index, to->index);
  const uint64_t hops = network_hops(m->endpoint, to);
  if (pileup_see(&n->pileup, link, line, n->clients.sent)) {
    error_set(sign, "messages keep multiplying. " FORWARDS_DUPLICATES);
    return ENDING_STORM;
  }
  if (hops >= NETWORK_LONG_CHAIN)
    return see_circling(n, link, line, sign);
  if (hops == 1 && resends_see(&m->resends, link, line, now_us)) {
    struct error type;
    content_type(line, &type);
    error_set(sign,
              "%s resends %.80s to %s without a pause. The usual cause is a retry loop that "
              "does not sleep",
              m->name, type.text, to->name.data);
    return ENDING_STORM;
  }
  return ENDING_NONE;
}

enum ending storms_see(struct growth *growth, struct member *m, const struct endpoint *to,
                       struct slice line, struct error *sign)
{
  constexpr uint64_t MOST_WAITING = 500000;
  const struct network *n = to->network;
  if (n->pileup.count >= MOST_WAITING) {
    error_set(sign, "half a million messages are in flight. " FORWARDS_DUPLICATES);
    return ENDING_STORM;
  }
  if (is_soliloquy(m, to)) {
    error_set(sign, "a node has sent itself 20,000 messages within a second");
    return ENDING_STORM;
  }
  if (to->kind == ENDPOINT_CLIENT || m->is_server)
    return ENDING_NONE;
  if (growth_see(growth, line.length, n->schedule->now_us, n->clients_bytes)) {
    error_set(sign,
              "messages grow without bound. %s sent %s a message of %zu bytes, although "
              "clients have sent only %" PRIu64 " bytes in total",
              m->name, to->name.data, line.length, n->clients_bytes);
    return ENDING_STORM;
  }
  const bool is_virtual = m->vtable->wait == nullptr; /* in real time, the clock ends the run */
  return is_virtual ? see_repeats(m, to, line, sign) : ENDING_NONE;
}
