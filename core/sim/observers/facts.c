#include "sim/observers/facts.h"

#include "base/hash.h"

#include <stdlib.h>

enum { MAX_TEXT = 300, MAX_BYTES = 128 << 20 };
/* Two long values may differ only near their ends, so we keep a value whole if it has at most
 * MAX_VALUE bytes. Once long values take about MAX_LONG_BYTES in total, new ones are truncated. */
enum { MAX_VALUE = 1 << 20, MAX_LONG_BYTES = 64 << 20 };

void facts_free(struct facts *f)
{
  for (int kind = 0; kind < STATEMENT_KINDS; kind++)
    while (f->oldest[kind] != nullptr) {
      struct fact *next = f->oldest[kind]->next;
      free(f->oldest[kind]->latest);
      free(f->oldest[kind]);
      f->oldest[kind] = next;
    }
  free(f->broken);
  map_free(&f->by_subject);
  copies_free(&f->copies);
}

static size_t kept_length(struct slice s)
{
  return s.length < MAX_TEXT ? s.length : MAX_TEXT;
}

/* Copies the first `length` bytes of `s` to `*to`, advances `*to` past them, and returns the
 * copy. */
static struct slice keep(char **to, struct slice s, size_t length)
{
  const struct slice kept = {*to, length};
  if (kept.length > 0)
    memcpy(*to, s.data, kept.length);
  *to += kept.length;
  return kept;
}

static uint64_t hash_of(struct slice s, uint64_t seed)
{
  return hash_bytes(s.data, s.length, seed);
}

/* Hashes a statement's value, to compare it with other claims about the same subject. For a
 * "replica" statement only the first word is hashed, because the rest is a note. */
static uint64_t hash_of_value(const struct statement *s)
{
  struct slice value = s->value;
  if (s->kind == STATEMENT_REPLICA)
    value.length = slice_find(value, SLICE(" "));
  return hash_of(value, 0);
}

static struct fact *new_fact(struct facts *f, const struct statement *s, const char *node,
                             int64_t now_us)
{
  const size_t size =
    sizeof(struct fact) + kept_length(s->subject) + kept_length(s->value) + kept_length(s->file);
  const bool has_room = s->value.length <= MAX_VALUE && f->long_bytes < MAX_LONG_BYTES;
  const size_t more = has_room ? s->value.length - kept_length(s->value) : 0;
  struct fact *fact = malloc(size + more);
  if (fact == nullptr)
    return nullptr;
  *fact = (struct fact){.statement = *s,
                        .node = node,
                        .time_us = now_us,
                        .count = 1,
                        .has_held = statement_holds(s),
                        .value_hash = hash_of_value(s)};
  char *to = fact->text;
  fact->statement.subject = keep(&to, s->subject, kept_length(s->subject));
  fact->statement.value = keep(&to, s->value, kept_length(s->value) + more);
  fact->statement.file = keep(&to, s->file, kept_length(s->file));
  f->size_bytes += size;
  f->long_bytes += more;
  return fact;
}

/* Adds a new fact, and returns 0. If `fact` is NULL or memory runs out, frees the fact and returns
 * -1. */
static int add(struct facts *f, uint64_t key, struct fact *fact)
{
  if (fact == nullptr || map_set(&f->by_subject, key, fact) != 0) {
    free(fact);
    return -1;
  }
  const enum statement_kind kind = fact->statement.kind;
  *(f->newest[kind] == nullptr ? &f->oldest[kind] : &f->newest[kind]->next) = fact;
  f->newest[kind] = fact;
  return 0;
}

/* Keeps the latest "state" statement of each subject of each node. */
static int take_state(struct facts *f, const struct statement *s, const char *node, int64_t now_us)
{
  const uint64_t key = hash_of(s->subject, hash_of(slice_of(node), s->kind));
  struct fact *fact = map_get(&f->by_subject, key);
  if (fact == nullptr) {
    if (f->size_bytes >= MAX_BYTES)
      return 0;
    struct statement blank = *s;
    blank.value = SLICE("");
    fact = new_fact(f, &blank, node, now_us);
    if (add(f, key, fact) != 0)
      return -1;
  }
  const size_t length = s->value.length < MAX_VALUE ? s->value.length : MAX_VALUE;
  char *to = realloc(fact->latest, length + 1);
  if (to == nullptr)
    return -1;
  fact->latest = to;
  fact->statement.value = keep(&to, s->value, length);
  fact->time_us = now_us;
  return 0;
}

void facts_forget_states(struct facts *f, const char *node)
{
  for (struct fact *fact = f->oldest[STATEMENT_STATE]; fact != nullptr; fact = fact->next)
    if (fact->node == node)
      fact->statement.value.length = 0;
}

int facts_take(struct facts *f, const struct statement *s, const char *node, int64_t now_us)
{
  const uint64_t key = hash_of(s->subject, s->kind);
  struct fact *known = nullptr;
  const bool is_claim = s->kind == STATEMENT_CLAIM || s->kind == STATEMENT_REPLICA;
  if (s->kind == STATEMENT_STATE)
    return take_state(f, s, node, now_us);
  if (s->kind == STATEMENT_STORED)
    return copies_store(&f->copies, s, node);
  if (s->kind == STATEMENT_ALWAYS || s->kind == STATEMENT_COUNTED) {
    if (s->kind == STATEMENT_ALWAYS ? statement_holds(s) : copies_confirm(&f->copies, s))
      return 0;
  } else if ((known = map_get(&f->by_subject, key)) == nullptr) {
    if (f->size_bytes < MAX_BYTES)
      return add(f, key, new_fact(f, s, node, now_us));
    f->full_us = f->full_us == 0 ? now_us : f->full_us;
    return 0;
  } else if (!is_claim || known->value_hash == hash_of_value(s)) {
    known->count++;
    known->has_held |= statement_holds(s);
    return 0;
  }
  if (f->broken == nullptr) {
    f->broken = new_fact(f, s, node, now_us);
    f->contradicted = known;
  }
  f->broken_count++;
  return f->broken == nullptr ? -1 : 1;
}
