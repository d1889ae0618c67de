#include "sim/recorder/task_dump.h"

#include "node/inspect/snapshot.h"
#include "node/inspect/stacks.h"
#include "node/tasks/task.h"

enum { MAX_FRAMES = 40, SLOTS = 12 };

struct printer {
  lua_State *L;
  struct bytes *to;
  int result;
  struct snapshot_context context;
  struct snapshot upvalue; /* a shallow copy of an upvalue, to check whether it is only code */
};

static void put_variable(struct printer *p, const char *kind, const char *name)
{
  p->result |= bytes_format(p->to, "    %s %s = ", kind, name);
  p->result |= stacks_value(p->L, p->to);
  p->result |= bytes_append_byte(p->to, '\n');
}

static void put_frame(struct printer *p, lua_Debug *frame)
{
  const char *name;
  (void)lua_getinfo(p->L, "Slnf", frame); // function
  const bool is_lua = frame->currentline >= 0;
  if (is_lua)
    p->result |= stacks_call("  ", frame, p->to);
  for (int i = 1; is_lua && (name = lua_getlocal(p->L, frame, i)) != nullptr; i++) {
    if (name[0] != '(') /* skip Lua's internal variables, such as the state of a loop */
      put_variable(p, "local", name);
    lua_pop(p->L, 1);
  }
  for (int i = 1; is_lua && (name = lua_getupvalue(p->L, -1, i)) != nullptr; i++) {
    p->result |= snapshot_take(&p->upvalue, &p->context, p->L);
    if (p->result == 0 && !snapshot_is_code(&p->upvalue))
      put_variable(p, "upvalue", name);
    lua_pop(p->L, 1);
  }
  lua_pop(p->L, 1);
}

static int put_stack(lua_State *co, struct bytes *to)
{
  struct printer p = {.L = co, .to = to};
  lua_Debug frame;
  if (!lua_checkstack(co, SLOTS))
    return -1;
  p.result = snapshot_context_init(&p.context, node_of(co), co);
  p.context.depth = 2;
  p.context.opens_protocols = 1;
  for (int level = 0; lua_getstack(co, level, &frame); level++) {
    if (level == MAX_FRAMES) {
      p.result |= bytes_append_slice(to, SLICE("  ..\n"));
      break;
    }
    put_frame(&p, &frame);
  }
  snapshot_free(&p.upvalue);
  snapshot_context_free(&p.context);
  return p.result;
}

struct listing {
  struct bytes *to;
  int count;
  int result;
};

static void list_task(void *ctx, const struct task *t)
{
  struct listing *l = ctx;
  l->result |= bytes_format(l->to, "task %d%s\n", ++l->count,
                            t->kind == TASK_MESSAGE ? ", which handles a message" : "");
  l->result |= put_stack(t->co, l->to);
}

int task_dump_waiting(struct node *n, struct bytes *to)
{
  struct listing l = {to, 0, 0};
  task_each_waiting(n, list_task, &l);
  return l.result;
}

int task_dump_current(struct node *n, struct bytes *to)
{
  return n->current != nullptr ? put_stack(n->current->co, to) : 0;
}
