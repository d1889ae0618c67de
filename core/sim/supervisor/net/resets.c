#include "sim/supervisor/net/resets.h"

#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/tracee/notes.h"

#include <errno.h>

enum { FIRST_REPLIES = 4 };

static bool is_on;

static bool is_exposed(const struct sock *s)
{
  return s->type == SOCK_IS_TCP && s->state == SOCK_OPEN && !hosts_is_own(s->peer_ip);
}

static void strike(struct sock *s)
{
  connection_send_empty(s, SEGMENT_RESET);
  connection_end(s, ECONNRESET);
  notes_add(TURN_NOTE_RESET, "");
  node.must_poll = true;
}

void resets_begin(void)
{
  is_on = true;
  for (int i = 0; i < sock_active.count; i++) {
    struct sock *s = sock_active.items[i];
    s->is_doomed = is_exposed(s) && !s->is_closed;
    s->replies_to_reset = s->is_doomed;
  }
}

void resets_apply_to_idle(void)
{
  for (int i = 0; i < sock_active.count; i++)
    if (sock_active.items[i]->is_doomed && is_exposed(sock_active.items[i]))
      strike(sock_active.items[i]);
}

void resets_end(void)
{
  is_on = false;
}

int resets_take_reply(struct sock *s)
{
  if (!is_on || !is_exposed(s))
    return 0;
  if (s->replies_to_reset == 0)
    s->replies_to_reset = 1 + (int)rng_below(&node.choices, FIRST_REPLIES);
  if (--s->replies_to_reset > 0)
    return 0;
  strike(s);
  return 1;
}
