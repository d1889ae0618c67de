/* hearsay.graph_figures: computes the figures of an undirected graph. lua/sim/graph/figures.lua
 * documents the functions. Lua numbers the nodes from 1, and this file numbers them from 0.
 *
 * All memory is userdata on the Lua stack, so the caller's progress callback may raise an error. */
#include "sim/bind/modules.h"

#include <string.h>

enum { ROWS_ARGUMENT = 1, TICK_ARGUMENT = 2, SOURCES_ARGUMENT = 3 };
enum { STEPS_PER_TICK = 1 << 22 }; /* links that we follow between two calls of the callback */

/* The neighbours of node i are ends[starts[i]] up to, but without, ends[starts[i + 1]]. */
struct graph {
  uint32_t count;
  size_t *starts;
  uint32_t *ends;
};

/* Pushes a zeroed array, and returns it. Raises. */
static void *push_array(lua_State *L, size_t count, size_t item_bytes)
{
  luaL_checkstack(L, LUA_MINSTACK, nullptr);
  return memset(state_push_array(L, count, item_bytes), 0, count * item_bytes);
}

static size_t degree_of(const struct graph *g, uint32_t node)
{
  return g->starts[node + 1] - g->starts[node];
}

/* Copies the list of lists in the first argument. Raises. */
static struct graph read_rows(lua_State *L)
{
  luaL_checktype(L, ROWS_ARGUMENT, LUA_TTABLE);
  lua_settop(L, SOURCES_ARGUMENT);
  struct graph g = {.count = (uint32_t)lua_rawlen(L, ROWS_ARGUMENT)};
  g.starts = push_array(L, (size_t)g.count + 1, sizeof *g.starts);
  for (uint32_t node = 0; node < g.count; node++) {
    luaL_argcheck(L, lua_rawgeti(L, ROWS_ARGUMENT, node + 1) == LUA_TTABLE, ROWS_ARGUMENT,
                  "expected a list for each node");
    g.starts[node + 1] = g.starts[node] + (size_t)lua_rawlen(L, -1);
    lua_pop(L, 1);
  }
  g.ends = push_array(L, g.starts[g.count], sizeof *g.ends);
  for (uint32_t node = 0; node < g.count; node++) {
    lua_rawgeti(L, ROWS_ARGUMENT, node + 1); // row
    for (size_t i = 0; i < degree_of(&g, node); i++) {
      lua_rawgeti(L, -1, (lua_Integer)i + 1); // row neighbour
      const lua_Integer neighbour = lua_tointeger(L, -1);
      luaL_argcheck(L, neighbour >= 1 && neighbour <= g.count, ROWS_ARGUMENT, "no such node");
      g.ends[g.starts[node] + i] = (uint32_t)neighbour - 1;
      lua_pop(L, 1);
    }
    lua_pop(L, 1);
  }
  return g;
}

/* Counts work, and calls the progress callback after each STEPS_PER_TICK steps. */
struct progress {
  lua_State *L;
  size_t steps;
  uint32_t nodes_done;
};

/* Raises if the callback does. */
static void add_steps(struct progress *p, size_t steps)
{
  p->steps += steps;
  if (p->steps < STEPS_PER_TICK || lua_isnil(p->L, TICK_ARGUMENT))
    return;
  p->steps = 0;
  lua_pushvalue(p->L, TICK_ARGUMENT);
  lua_pushinteger(p->L, p->nodes_done);
  lua_call(p->L, 1, 0);
}

/* --- Rows ------------------------------------------------------------------------------------- */

/* Returns a graph that also has the reverse of each link. It may have duplicates. Raises. */
static struct graph with_reverse_links(lua_State *L, const struct graph *g)
{
  struct graph both = {.count = g->count};
  both.starts = push_array(L, (size_t)g->count + 1, sizeof *both.starts);
  both.ends = push_array(L, g->starts[g->count], 2 * sizeof *both.ends);
  for (size_t at = 0; at < g->starts[g->count]; at++)
    both.starts[g->ends[at]]++;
  size_t total = 0; /* each start begins at the end of its row, and moves back as the row fills */
  for (uint32_t node = 0; node < g->count; node++) {
    total += both.starts[node] + degree_of(g, node);
    both.starts[node] = total;
  }
  both.starts[g->count] = total;
  for (uint32_t node = 0; node < g->count; node++) {
    for (size_t at = g->starts[node]; at < g->starts[node + 1]; at++) {
      both.ends[--both.starts[node]] = g->ends[at];
      both.ends[--both.starts[g->ends[at]]] = node;
    }
  }
  return both;
}

/* Appends each node in turn to the rows of its neighbours. That sorts the rows, and brings the
 * duplicates together. */
static int rows(lua_State *L)
{
  const struct graph given = read_rows(L);
  const struct graph g = with_reverse_links(L, &given);
  uint32_t *sorted = push_array(L, g.starts[g.count], sizeof *sorted);
  uint32_t *lengths = push_array(L, g.count, sizeof *lengths);
  for (uint32_t node = 0; node < g.count; node++) {
    for (size_t at = g.starts[node]; at < g.starts[node + 1]; at++) {
      const uint32_t other = g.ends[at];
      uint32_t *row = sorted + g.starts[other];
      if (other != node && (lengths[other] == 0 || row[lengths[other] - 1] != node))
        row[lengths[other]++] = node;
    }
  }
  lua_createtable(L, (int)g.count, 0); // rows
  for (uint32_t node = 0; node < g.count; node++) {
    lua_createtable(L, (int)lengths[node], 0); // rows row
    for (uint32_t i = 0; i < lengths[node]; i++) {
      lua_pushinteger(L, sorted[g.starts[node] + i] + 1);
      lua_rawseti(L, -2, i + 1);
    }
    lua_rawseti(L, -2, node + 1);
  }
  return 1;
}

/* --- Distances -------------------------------------------------------------------------------- */

/* We run a breadth-first search from each of the given nodes. A batch of searches runs together,
 * each as one bit of a set, so searches that reach a node at the same distance follow its links only
 * once. */
enum { WORDS = 4, BATCH = 64 * WORDS };

struct sources {
  uint64_t words[WORDS];
};

struct search {
  struct graph g;
  struct progress progress;
  struct sources *reached;  /* by node: the searches that have been there */
  struct sources *arriving; /* by node: the searches that get there in the current step */
  uint32_t *targets;        /* the nodes with such arrivals, and room for one more */
  uint8_t *is_target;       /* by node */
  uint32_t *front;          /* the nodes that some search first reached in the last step */
  struct sources *fresh;    /* by place in `front`: those searches */
  uint32_t target_count, front_count;
};

static uint64_t count_bits(uint64_t bits)
{
  bits -= bits >> 1 & 0x5555555555555555;
  bits = (bits & 0x3333333333333333) + (bits >> 2 & 0x3333333333333333);
  return ((bits + (bits >> 4)) & 0x0f0f0f0f0f0f0f0f) * 0x0101010101010101 >> 56;
}

/* Starts the searches from the next of `count` sources. Raises. */
static void start_batch(lua_State *L, struct search *s, uint32_t first, uint32_t count)
{
  memset(s->reached, 0, s->g.count * sizeof *s->reached);
  s->progress.nodes_done = first;
  s->front_count = count - first < BATCH ? count - first : BATCH;
  for (uint32_t i = 0; i < s->front_count; i++) {
    lua_rawgeti(L, SOURCES_ARGUMENT, first + i + 1); // source
    const lua_Integer source = lua_tointeger(L, -1);
    luaL_argcheck(L, source >= 1 && source <= s->g.count, SOURCES_ARGUMENT, "no such node");
    lua_pop(L, 1);
    s->reached[source - 1].words[i / 64] = UINT64_C(1) << i % 64;
    s->front[i] = (uint32_t)source - 1;
    s->fresh[i] = s->reached[source - 1];
  }
}

/* Sends the searches of the front along its links. Raises if the progress callback does. */
static void follow_links(struct search *s)
{
  const struct graph g = s->g;
  struct sources *arriving = s->arriving;
  uint32_t *targets = s->targets, count = 0;
  uint8_t *is_target = s->is_target;
  size_t steps = 0;
  for (uint32_t i = 0; i < s->front_count; i++) {
    const struct sources fresh = s->fresh[i];
    const size_t start = g.starts[s->front[i]], end = g.starts[s->front[i] + 1];
    for (size_t at = start; at < end; at++) {
      const uint32_t node = g.ends[at];
      for (int w = 0; w < WORDS; w++)
        arriving[node].words[w] |= fresh.words[w];
      targets[count] = node; /* without a branch, which the processor could not predict */
      count += !is_target[node];
      is_target[node] = 1;
    }
    steps += end - start;
  }
  s->target_count = count;
  add_steps(&s->progress, steps);
}

/* Makes the next front from the arrivals. Returns how many of them were the first of their search
 * at their node. */
static uint64_t advance_front(struct search *s)
{
  uint64_t pairs = 0;
  uint32_t count = 0;
  for (uint32_t i = 0; i < s->target_count; i++) {
    const uint32_t node = s->targets[i];
    const struct sources arriving = s->arriving[node];
    struct sources fresh, reached = s->reached[node];
    uint64_t found = 0;
    for (int w = 0; w < WORDS; w++) {
      fresh.words[w] = arriving.words[w] & ~reached.words[w];
      reached.words[w] |= arriving.words[w];
      found += count_bits(fresh.words[w]);
    }
    s->reached[node] = reached;
    s->arriving[node] = (struct sources){{}};
    s->is_target[node] = 0;
    s->front[count] = node;
    s->fresh[count] = fresh;
    count += found > 0;
    pairs += found;
  }
  s->front_count = count;
  return pairs;
}

/* Returns the longest and the mean distance from the sources, and a node at the longest. */
static int distances(lua_State *L)
{
  struct search s = {.g = read_rows(L), .progress = {.L = L}};
  const size_t count = s.g.count;
  luaL_checktype(L, SOURCES_ARGUMENT, LUA_TTABLE);
  const uint32_t source_count = (uint32_t)lua_rawlen(L, SOURCES_ARGUMENT);
  luaL_argcheck(L, source_count <= count, SOURCES_ARGUMENT, "more sources than nodes");
  s.reached = push_array(L, count, sizeof *s.reached);
  s.arriving = push_array(L, count, sizeof *s.arriving);
  s.targets = push_array(L, count + 1, sizeof *s.targets);
  s.is_target = push_array(L, count, sizeof *s.is_target);
  s.front = push_array(L, count, sizeof *s.front);
  s.fresh = push_array(L, count, sizeof *s.fresh);
  uint64_t diameter = 0, sum = 0, all_pairs = 0;
  uint32_t farthest = 0;
  for (uint32_t first = 0; first < source_count; first += BATCH) {
    start_batch(L, &s, first, source_count);
    for (uint64_t distance = 1; s.front_count > 0; distance++) {
      follow_links(&s);
      const uint64_t pairs = advance_front(&s);
      sum += pairs * distance;
      all_pairs += pairs;
      if (pairs > 0 && distance > diameter) {
        diameter = distance;
        farthest = s.front[0];
      }
    }
  }
  lua_pushinteger(L, (lua_Integer)diameter);
  if (all_pairs > 0)
    lua_pushnumber(L, (double)sum / (double)all_pairs);
  else
    lua_pushinteger(L, 0);
  lua_pushinteger(L, farthest + 1);
  return 3;
}

/* --- Clustering ------------------------------------------------------------------------------- */

/* Returns a graph in which each link leads only to its end with the higher degree, or in a tie with
 * the higher number. There even a hub has few neighbours. Raises. */
static struct graph upward_links(lua_State *L, const struct graph *g)
{
  struct graph up = {.count = g->count};
  up.starts = push_array(L, (size_t)g->count + 1, sizeof *up.starts);
  up.ends = push_array(L, g->starts[g->count], sizeof *up.ends);
  size_t length = 0;
  for (uint32_t node = 0; node < g->count; node++) {
    const size_t degree = degree_of(g, node);
    for (size_t at = g->starts[node]; at < g->starts[node + 1]; at++) {
      const uint32_t other = g->ends[at];
      if (degree_of(g, other) > degree || (degree_of(g, other) == degree && other > node))
        up.ends[length++] = other;
    }
    up.starts[node + 1] = length;
  }
  return up;
}

/* Returns the number of triangles at each node. It finds each triangle once, as the upward links
 * from a to b, from a to c, and from b to c. Raises. */
static const uint64_t *count_triangles(lua_State *L, const struct graph *g)
{
  const struct graph up = upward_links(L, g);
  uint64_t *triangles = push_array(L, up.count, sizeof *triangles);
  uint8_t *is_above_a = push_array(L, up.count, sizeof *is_above_a);
  struct progress progress = {.L = L};
  for (uint32_t a = 0; a < up.count; a++) {
    progress.nodes_done = a;
    for (size_t i = up.starts[a]; i < up.starts[a + 1]; i++)
      is_above_a[up.ends[i]] = 1;
    for (size_t i = up.starts[a]; i < up.starts[a + 1]; i++) {
      const uint32_t b = up.ends[i];
      uint64_t count = 0;
      for (size_t j = up.starts[b], end = up.starts[b + 1]; j < end; j++) {
        const uint32_t c = up.ends[j];
        const uint64_t is_triangle = is_above_a[c];
        triangles[c] += is_triangle;
        count += is_triangle;
      }
      triangles[a] += count;
      triangles[b] += count;
      add_steps(&progress, degree_of(&up, b));
    }
    for (size_t i = up.starts[a]; i < up.starts[a + 1]; i++)
      is_above_a[up.ends[i]] = 0;
  }
  return triangles;
}

static int clustering(lua_State *L)
{
  const struct graph g = read_rows(L);
  const uint64_t *triangles = count_triangles(L, &g);
  double sum = 0;
  for (uint32_t node = 0; node < g.count; node++) {
    const double degree = (double)degree_of(&g, node);
    if (degree > 1)
      sum += 2 * (double)triangles[node] / (degree * (degree - 1));
  }
  lua_pushnumber(L, sum / g.count);
  return 1;
}

/* --- Connectivity ----------------------------------------------------------------------------- */

/* A node in a depth-first search. */
struct visit {
  uint32_t depth;  /* 1 for the root, and 0 until the search gets here */
  uint32_t low;    /* the lowest depth to which a link leads from the node's subtree */
  uint32_t parent; /* the node from which the search came */
  uint32_t pieces; /* the number of parts into which the loss of this node splits its own part */
  size_t followed; /* how many of its links the search has followed */
};

/* Searches the connected part of `root`. The loss of a node cuts off each subtree below it that has
 * no link to a node above it (Hopcroft and Tarjan, 1973). */
static void search_part(const struct graph *g, struct visit *visits, uint32_t root)
{
  visits[root] = (struct visit){.depth = 1, .low = 1};
  for (uint32_t node = root;;) {
    struct visit *v = &visits[node];
    if (v->followed < degree_of(g, node)) {
      const uint32_t other = g->ends[g->starts[node] + v->followed++];
      if (visits[other].depth == 0) {
        visits[other] =
          (struct visit){.depth = v->depth + 1, .low = v->depth + 1, .parent = node, .pieces = 1};
        node = other;
      } else if (visits[other].depth < v->low) {
        v->low = visits[other].depth;
      }
    } else if (node == root) {
      return;
    } else {
      node = v->parent;
      if (v->low >= visits[node].depth)
        visits[node].pieces++;
      if (v->low < visits[node].low)
        visits[node].low = v->low;
    }
  }
}

static int connectivity(lua_State *L)
{
  const struct graph g = read_rows(L);
  struct visit *visits = push_array(L, g.count, sizeof *visits);
  lua_Integer parts = 0, cut_count = 0;
  lua_newtable(L); // cut_nodes
  for (uint32_t node = 0; node < g.count; node++) {
    if (visits[node].depth == 0) {
      search_part(&g, visits, node);
      parts++;
    }
    if (visits[node].pieces > 1) {
      lua_pushinteger(L, node + 1);
      lua_rawseti(L, -2, ++cut_count);
    }
  }
  lua_pushinteger(L, parts);
  return 2;
}

int bind_graph_figures(lua_State *L)
{
  static const luaL_Reg functions[] = {{"rows", rows},
                                       {"distances", distances},
                                       {"clustering", clustering},
                                       {"connectivity", connectivity},
                                       {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}
