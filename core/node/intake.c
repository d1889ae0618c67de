#include "node/intake.h"

#include "node/disk/gate.h"
#include "node/disk/reserve.h"
#include "script/value.h"

#include <lauxlib.h>

enum {
  REQUEST_COPIES = 6, /* that a value may have at once, on its way into a set and to the peers */
  MIN_PAUSE_US = 250000
};

/* Whether the memory has room for a request, if `used_bytes` of it are taken. */
static bool has_room(const struct node *n, size_t used_bytes, size_t soft_bytes)
{
  return used_bytes <= soft_bytes &&
         used_bytes + REQUEST_COPIES * n->line.length <= limits_hard_memory_bytes(&n->limits);
}

/* Garbage does not count, but only a full collection tells it from live data. So that a node near
 * its limit does not collect for each request, a result holds for a while: "full" for ten times as
 * long as the collection took, and "not full" until the memory has grown by a sixteenth. */
static bool is_full(struct node *n, lua_State *L)
{
  struct intake *in = &n->intake;
  const size_t soft_bytes = (size_t)n->limits.memory_bytes;
  const size_t used_bytes = state_data(L)->memory.used_bytes;
  if (in->is_forced_full)
    return true;
  if (has_room(n, used_bytes,
               in->collect_above_bytes > soft_bytes ? in->collect_above_bytes : soft_bytes))
    return false;
  if (n->now_us < in->full_until_us)
    return true;
  const int64_t began_us = node_turn_us(n);
  const size_t live_bytes = state_live_bytes(L);
  if (live_bytes > soft_bytes) {
    in->full_until_us = n->now_us + MIN_PAUSE_US + 10 * (node_turn_us(n) - began_us);
    in->collect_above_bytes = 0;
  } else {
    in->collect_above_bytes = live_bytes + soft_bytes / 16;
  }
  return !has_room(n, live_bytes, soft_bytes);
}

bool intake_is_full(struct node *n)
{
  return is_full(n, n->L);
}

static bool is_clients_request(const struct node *n, const struct task *t)
{
  return task_serves_client(n) && t->message.msg_id.is_there && !t->is_retried &&
         t->role != ROLE_APPLY;
}

static void push_unavailable(lua_State *L, const char *why)
{
  state_require(L, "hearsay.codes");
  lua_getfield(L, -1, "make");
  lua_pushliteral(L, "temporarily_unavailable");
  lua_pushstring(L, why);
  lua_call(L, 2, 1);
}

static bool may_be_full(const struct node *n, lua_State *L)
{
  return n->intake.is_forced_full ||
         !has_room(n, state_data(L)->memory.used_bytes, (size_t)n->limits.memory_bytes);
}

static void note_refusal(struct node *n)
{
  enum { WARNING_INTERVAL_US = 10 * 1000000 };
  struct intake *in = &n->intake;
  in->refusals++;
  if (!in->is_forced_full && n->now_us >= in->next_warning_us) {
    node_logf(n, "hearsay: warning the memory is full, so new data gets error 11. Remove data, or "
                 "raise --max-memory");
    in->next_warning_us = n->now_us + WARNING_INTERVAL_US;
  }
}

bool intake_push_refusal(lua_State *L)
{
  struct node *n = node_of(L);
  if (!may_be_full(n, L) || !is_full(n, L))
    return false;
  note_refusal(n);
  push_unavailable(L, "the node's memory has no room for new data");
  return true;
}

/* Raises the error on top of the stack. But if the task may have changed a stored object of the
 * script's own class, half of its changes would be committed, so it may finish. */
static void refuse(lua_State *L, struct task *t)
{
  t->may_add_data = 1; /* the object's `state` may call us again */
  if (gate_store_has_unreported(L)) {
    lua_pop(L, 1);
    return;
  }
  t->may_add_data = 0;
  lua_pushboolean(L, true);
  lua_setfield(L, -2, "is_refusal"); /* as codes.refuse does */
  (void)lua_error(L);
}

/* Whether the running task is one whose change the disk may refuse. */
static bool depends_on_disk(const struct node *n)
{
  const struct task *t = n->current;
  return t != nullptr && !t->may_add_data && n->gate.is_used && is_clients_request(n, t);
}

static void check_disk(lua_State *L, bool fits)
{
  struct node *n = node_of(L);
  if (!fits && n->gate.reserve.waste_bytes > 0)
    gate_store_news(n); /* the commit starts any compaction that has become possible */
  if (!fits)
    push_unavailable(L, "the node's disk has no room for changes");
  else if (n->gate.has_failed_sync)
    push_unavailable(L, "the node cannot write to its disk");
  else
    return;
  refuse(L, n->current);
}

void intake_check_removal(lua_State *L, uint64_t min_room_bytes)
{
  if (depends_on_disk(node_of(L)))
    check_disk(L, reserve_has_room(node_of(L), min_room_bytes));
}

void intake_check_disk(lua_State *L)
{
  if (node_of(L)->undo.step.freed_bytes > 0)
    intake_check_removal(L, RESERVE_REMOVAL_BYTES);
  else if (depends_on_disk(node_of(L)))
    check_disk(L, !reserve_is_reached(node_of(L)));
}

void intake_note_freed(lua_State *L, size_t bytes)
{
  enum { ITEM_BYTES = 64 }; /* what an item takes besides its text */
  if (node_of(L) != nullptr)
    node_of(L)->undo.step.freed_bytes += bytes + ITEM_BYTES;
}

/* Subtracts the values' length as JSON from what the step has freed. */
static void spend(lua_State *L, int first)
{
  size_t *freed_bytes = &node_of(L)->undo.step.freed_bytes;
  const int top = lua_gettop(L);
  for (int index = first; index <= top; index++) {
    struct error e;
    const size_t bytes = value_push_text(L, index, 0, &e) == 0 ? lua_rawlen(L, -1) : 0;
    lua_settop(L, top);
    *freed_bytes = *freed_bytes > bytes ? *freed_bytes - bytes : 0;
  }
}

void intake_check(lua_State *L, int first)
{
  struct node *n = node_of(L);
  struct task *t = n == nullptr ? nullptr : n->current;
  if (t == nullptr || t->may_add_data)
    return;
  const bool may_lack_memory = may_be_full(n, L) && is_clients_request(n, t);
  if (n->undo.step.freed_bytes > 0 &&
      (may_lack_memory || (depends_on_disk(n) && reserve_is_reached(n)))) {
    spend(L, first);
    if (n->undo.step.freed_bytes > 0) { /* so the next change is checked again */
      intake_check_disk(L);
      return;
    }
  }
  if (may_lack_memory && intake_push_refusal(L))
    refuse(L, t);
  if (n->gate.is_used)
    intake_check_disk(L);
  t->may_add_data = 1;
}
