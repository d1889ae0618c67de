#include "node/tasks/timer.h"

#include "node/tasks/task.h"
#include "script/slips.h"

#include <lauxlib.h>

enum { RETRY_US = 10000 };

static int64_t next_period(struct timer *t)
{
  if (t->jitter == 0)
    return t->period_us;
  const struct platform *p = &t->node->platform;
  double unit = (double)(p->vtable->random(p->ctx) >> 11) * 0x1p-53;
  double period = (double)t->period_us * (1 + t->jitter * (2 * unit - 1));
  return period < 1 ? 1 : (int64_t)period;
}

static void release(lua_State *L, struct timer *t)
{
  t->node->timer_count--;
  lua_pushnil(L);
  lua_rawsetp(L, LUA_REGISTRYINDEX, t);
}

static void fire(struct waiter *self)
{
  struct timer *t = (struct timer *)self;
  struct node *n = t->node;
  struct task *task = nullptr;
  struct error e;
  if (n->has_halted) {
    release(n->L, t);
    return;
  }
  if (n->now_us < n->timers_from_us) {
    heap_insert(&n->waiting, &self->item, n->now_us + RETRY_US);
    return;
  }
  if (task_check_limit(n, 1, &e) == 0 && (task = task_new(n, TASK_OTHER, task_call)) == nullptr)
    error_set(&e, "out of memory");
  if (task == nullptr && !t->has_failed)
    node_logf(n, "a timer's function is called later: %s", e.text);
  t->has_failed = task == nullptr;
  if (task != nullptr) {
    lua_rawgetp(task->co, LUA_REGISTRYINDEX, t); // task_call timer
    lua_getiuservalue(task->co, -1, 1);
    lua_replace(task->co, -2); // task_call function
  }
  if (t->period_us == 0 && task == nullptr) { /* scripts rely on the call to clear their flags */
    heap_insert(&n->waiting, &self->item, n->now_us + RETRY_US);
  } else if (t->period_us == 0) {
    release(n->L, t);
  } else {
    int64_t next_us = self->item.deadline_us + next_period(t);
    heap_insert(&n->waiting, &self->item,
                next_us > n->now_us ? next_us : n->now_us + next_period(t));
  }
  if (task != nullptr) {
    OBSERVER_NOTE(n, NODE_TIMER_FIRES, .task = task, .timer = t);
    task_resume(task, 1);
  }
}

void timer_push(struct node *n, lua_State *L, int index, int64_t delay_us, int64_t period_us,
                double jitter)
{
  index = lua_absindex(L, index);
  if (n->timer_count >= n->limits.timers) {
    n->limits_reached++;
    luaL_error(L, "too many timers: %d are pending (the limit is set by --max-timers)",
               (int)n->timer_count);
  }
  struct timer *t = lua_newuserdatauv(L, sizeof *t, 1);
  *t =
    (struct timer){.waiter = {.wake = fire}, .node = n, .period_us = period_us, .jitter = jitter};
  luaL_setmetatable(L, TIMER_TYPE);
  lua_pushvalue(L, index);
  lua_setiuservalue(L, -2, 1);
  lua_pushvalue(L, -1); /* the registry keeps it alive while it is pending, under its address */
  lua_rawsetp(L, LUA_REGISTRYINDEX, t);
  n->timer_count++;
  task_note_effect(n);
  OBSERVER_NOTE(n, NODE_TIMER_IS_SET, .duration_us = delay_us, .timer = t, .L = L);
  long_waits_note(&n->long_waits, period_us != 0 ? period_us : delay_us);
  heap_insert(&n->waiting, &t->waiter.item, n->now_us + delay_us);
}

void timer_cancel(lua_State *L)
{
  struct timer *t = slips_check_self(L, TIMER_TYPE);
  t->period_us = 0;
  if (t->waiter.item.sequence == 0)
    return;
  t->is_cancelled = true;
  task_note_effect(t->node);
  heap_remove(&t->node->waiting, &t->waiter.item);
  release(L, t);
}

void timer_each(struct node *n, void (*fn)(void *ctx, struct timer_view timer), void *ctx)
{
  lua_State *L = n->L;
  if (n->timer_count == 0)
    return;
  for (lua_pushnil(L); lua_next(L, LUA_REGISTRYINDEX) != 0; lua_pop(L, 1)) { // address timer
    const struct timer *t =
      lua_islightuserdata(L, -2) ? luaL_testudata(L, -1, TIMER_TYPE) : nullptr;
    if (t == nullptr)
      continue;
    lua_Debug function;
    lua_getiuservalue(L, -1, 1);
    (void)lua_getinfo(L, ">S", &function);
    fn(ctx, (struct timer_view){t->waiter.item.deadline_us, t->period_us, function.short_src,
                                function.linedefined});
  }
}
