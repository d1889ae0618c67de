#include "sim/recorder/profile.h"

#include "node/tasks/task.h"

enum { MAX_FRAMES = 100 }; /* a deeper stack keeps only its innermost frames */

static int append_line(struct bytes *out, const lua_Debug *frame, int line)
{
  return bytes_format(out, "%s:%d", frame->source[0] == '@' ? frame->source + 1 : frame->short_src,
                      line);
}

static int depth_of(lua_State *L)
{
  lua_Debug frame;
  int depth = 0;
  while (depth < MAX_FRAMES && lua_getstack(L, depth, &frame))
    depth++;
  return depth;
}

static bool is_lua(lua_State *L, int level, lua_Debug *frame)
{
  return lua_getstack(L, level, frame) && lua_getinfo(L, "Sl", frame) && frame->currentline > 0;
}

/* Appends the name of a task. A handler is named after its message type, and a timer or a spawned
 * task after the first line of its function. */
static int append_name(struct bytes *out, const struct task *t)
{
  lua_Debug frame;
  if (t == nullptr)
    return bytes_format(out, "main part");
  if (t->kind == TASK_MESSAGE)
    return bytes_format(out, "on %s", t->figure != nullptr ? t->figure->name : "?");
  for (int level = depth_of(t->co); level-- > 0;)
    if (is_lua(t->co, level, &frame))
      return bytes_format(out, "task ") != 0 ? -1 : append_line(out, &frame, frame.linedefined);
  return bytes_format(out, "task");
}

static int append_frames(struct bytes *out, lua_State *L)
{
  lua_Debug frame;
  for (int level = depth_of(L); level-- > 0;)
    if (is_lua(L, level, &frame) &&
        (bytes_append_byte(out, '\0') != 0 || append_line(out, &frame, frame.currentline) != 0))
      return -1;
  return 0;
}

static void sample(lua_State *L, int instructions)
{
  const struct node *n = node_of(L);
  lua_State *outer = n->current != nullptr ? n->current->co : n->L;
  struct bytes stack = {};
  if (append_name(&stack, n->current) == 0 && append_frames(&stack, outer) == 0 &&
      (L == outer || append_frames(&stack, L) == 0))
    tally_add(state_data(L)->samples, bytes_slice(&stack), 0, (uint64_t)instructions);
  else
    state_data(L)->samples->is_incomplete = true;
  bytes_free(&stack);
}

void profile_start(struct node *n, struct tally *stacks)
{
  state_data(n->L)->samples = stacks;
  state_data(n->L)->sample = sample;
}
