/* The parts of a description about tasks, requests and timers. */
#include "node/inspect/describe_lines.h"
#include "node/inspect/stacks.h"
#include "node/tasks/task.h"
#include "node/tasks/timer.h"

enum { MAX_HANDLER_GROUPS = 5, MAX_GROUPS = 3, MAX_LINES = 5 };
enum { RPC_DEST = 1, RPC_BODY }; /* the arguments of node.rpc */

/* --- one task --------------------------------------------------------------- */

static void say_top_and_pop(struct description *d, lua_State *co)
{
  d->result |= stacks_value(co, d->to);
  lua_pop(co, 1);
}

/* Pushes the value in a stack slot of the C function at call level `level`, or nil if there is no
 * such slot. */
static void push_slot(lua_State *co, int level, int slot)
{
  lua_Debug frame;
  if (!lua_getstack(co, level, &frame) || lua_getlocal(co, &frame, slot) == nullptr)
    lua_pushnil(co);
}

static void say_message(struct description *d, const struct task *t)
{
  if (t->kind != TASK_MESSAGE)
    return;
  const int level = stacks_outermost_level(t->co);
  say(d, "    from ");
  push_slot(t->co, level, t->message.src);
  say_top_and_pop(d, t->co);
  say(d, ": ");
  push_slot(t->co, level, t->message.body);
  say_top_and_pop(d, t->co);
  say_end_of_line(d);
}

static void say_type(struct description *d, const struct task *t)
{
  if (t->figure != nullptr) {
    say(d, " for ");
    say_quoted(d, (struct slice){t->figure->name, t->figure->length});
  }
}

/* Appends the field "type" of the table at the top, and pops the table. It iterates over the
 * fields, since a lookup by name could trigger garbage collection. */
static void say_type_and_pop(struct description *d, lua_State *co)
{
  const int body = lua_gettop(co);
  if (lua_istable(co, body))
    for (lua_pushnil(co); lua_next(co, body) != 0; lua_pop(co, 1)) // body key value
      if (lua_type(co, -2) == LUA_TSTRING && strcmp(lua_tostring(co, -2), "type") == 0)
        d->result |= stacks_value(co, d->to);
  lua_pop(co, 1);
}

static int waits_for_reply(const struct task *t)
{
  return map_get(&t->node->rpcs, (uint64_t)t->rpc_id) == t;
}

/* Returns the name of the host's function in which a task waits, as the caller has named it. */
static const char *name_of_wait(const struct task *t)
{
  lua_Debug frame;
  if (waits_for_reply(t))
    return "rpc";
  const bool is_named =
    lua_getstack(t->co, 0, &frame) && lua_getinfo(t->co, "n", &frame) && frame.name != nullptr;
  return is_named ? frame.name : "a call";
}

void describe_running(struct description *d, lua_State *running)
{
  const struct task *t = d->node->current;
  if (t == nullptr) {
    say(d, "running: the main part of the script\n");
  } else {
    say(d, "running: %s", t->kind == TASK_MESSAGE ? "a handler" : "a task");
    say_type(d, t);
    say(d, ", begun ");
    say_seconds(d, d->now_us - t->began_us);
    say(d, " ago\n");
    say_message(d, t);
  }
  lua_State *outer = t != nullptr ? t->co : d->node->L;
  if (running != outer) /* a coroutine that the script has created */
    d->result |= stacks_calls(running, "    ", d->to);
  d->result |= stacks_calls(outer, "    ", d->to);
}

/* --- all tasks and timers --------------------------------------------------- */

struct waits {
  struct description *d;
  struct groups handlers, others, requests, timers;
};

static void add_task(void *ctx, const struct task *t)
{
  struct waits *w = ctx;
  struct description *d = w->d;
  const size_t start = d->to->length;
  say_type(d, t);
  say(d, " in %s\n", name_of_wait(t));
  d->result |= stacks_calls(t->co, "    ", d->to);
  groups_add(t->kind == TASK_MESSAGE ? &w->handlers : &w->others, d, start, t->began_us, t);
  if (!waits_for_reply(t))
    return;
  push_slot(t->co, 0, RPC_BODY);
  say_type_and_pop(d, t->co);
  say(d, " to ");
  push_slot(t->co, 0, RPC_DEST);
  say_top_and_pop(d, t->co);
  groups_add(&w->requests, d, start, t->waiter.item.deadline_us, t);
}

static void add_timer(void *ctx, struct timer_view timer)
{
  struct waits *w = ctx;
  const size_t start = w->d->to->length;
  say(w->d, "at %s:%d", timer.file, timer.line);
  if (timer.period_us > 0)
    say(w->d, ", every %g s", (double)timer.period_us / 1e6);
  groups_add(&w->timers, w->d, start, timer.due_us, nullptr);
}

/* Appends a group of waiting tasks. The first line of the group's text says which call they wait
 * in, and the other lines are their stack. */
static void say_tasks(struct description *d, const struct group *group)
{
  const char *end = group->text + group->length, *stack = memchr(group->text, '\n', group->length);
  say(d, "  ");
  say_count(d, group->count, nullptr);
  d->result |= bytes_append(d->to, group->text, (size_t)(stack - group->text));
  say(d, group->count > 1 ? ", the oldest begun " : ", begun ");
  say_seconds(d, d->now_us - group->time_us);
  say(d, " ago\n");
  say_message(d, group->example);
  d->result |= bytes_append(d->to, stack + 1, (size_t)(end - stack - 1));
}

static void say_due(struct description *d, const struct group *group, const char *what)
{
  say(d, "  ");
  say_count(d, group->count, nullptr);
  say(d, " ");
  d->result |= bytes_append(d->to, group->text, group->length);
  say(d, ", %s%s in ", group->count > 1 ? "the first " : "", what);
  say_seconds(d, group->time_us - d->now_us);
  say(d, "\n");
}

static void say_requests(struct description *d, const struct group *group)
{
  say_due(d, group, "times out");
}

static void say_timers(struct description *d, const struct group *group)
{
  say_due(d, group, "due");
}

static void say_heading(struct description *d, const char *heading, const struct groups *g)
{
  say(d, "%s: ", heading);
  say_count(d, g->members, nullptr);
  say(d, "\n");
}

void describe_waits(struct description *d)
{
  struct waits w = {.d = d};
  task_each_waiting(d->node, add_task, &w);
  timer_each(d->node, add_timer, &w);
  say_heading(d, "waiting handlers", &w.handlers);
  groups_say(&w.handlers, d, MAX_HANDLER_GROUPS, say_tasks);
  say_heading(d, "other waiting tasks", &w.others);
  groups_say(&w.others, d, MAX_GROUPS, say_tasks);
  say_heading(d, "requests without a reply", &w.requests);
  groups_say(&w.requests, d, MAX_LINES, say_requests);
  say_heading(d, "timers", &w.timers);
  groups_say(&w.timers, d, MAX_LINES, say_timers);
}
