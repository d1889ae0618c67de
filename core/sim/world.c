#include "sim/world.h"

#include "node/declaration.h"
#include "sim/interrupt.h"
#include "sim/observers/content.h"
#include "sim/storms.h"
#include "wire/envelope.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct world *world_new(const struct world_options *options, struct error *e)
{
  struct world *w = calloc(1, sizeof *w);
  const char *path = options->module_path;
  if (w == nullptr ||
      (path != nullptr && bytes_append(&w->modules.path, path, strlen(path) + 1) != 0)) {
    free(w);
    error_set(e, "out of memory");
    return nullptr;
  }
  w->options = *options;
  w->options.module_path = w->modules.path.data;
  arena_space_init(&w->space, UINT64_MAX);
  schedule_init(&w->schedule);
  w->options.network.has_servers = options->kind.is_server;
  network_init(&w->network, &w->schedule, &w->options.network);
  return w;
}

static void free_words(struct member *m)
{
  for (; m->word_count > 0; m->word_count--)
    free(m->words[m->word_count - 1]);
  free(m->words);
}

static void free_member(struct member *m)
{
  m->disk.alarm = nullptr;
  m->vtable->free(m);
  bytes_free(&m->disk.rules);
  disk_calls_free(&m->disk.calls);
  bytes_free(&m->disk.log_borders);
  bytes_free(&m->disk.trace);
  bytes_free(&m->failed_task);
  free_words(m);
  bytes_free(&m->log);
  bytes_free(&m->log_marks);
  bytes_free(&m->unfinished);
  bytes_free(&m->to_itself);
  free(m);
}

void world_free(struct world *w)
{
  if (w == nullptr)
    return;
  w->label = nullptr;
  while (w->members != nullptr) {
    struct member *m = w->members;
    w->members = m->next;
    free_member(m);
  }
  arena_space_free(&w->space);
  shared_free(&w->shared);
  json_index_free(&w->regions);
  chunks_free(w->chunks);
  tally_free(&w->profile);
  bytes_free(&w->steps.text);
  code_lines_free(&w->steps.code);
  bytes_free(&w->modules.path);
  tally_free(&w->modules.loaded);
  tally_free(&w->modules.missing);
  network_free(&w->network);
  wakes_free(&w->wakes);
  facts_free(&w->facts);
  measures_free(&w->measures);
  unanswered_free(&w->unanswered);
  late_replies_free(&w->late_replies);
  ignored_cas_free(&w->ignored_cas);
  holds_free(&w->holds);
  lookout_free(&w->lookout);
  tap_stop(&w->tap, &w->network);
  envelope_free(&w->heard);
  bytes_free(&w->body);
  bytes_free(&w->line);
  free(w);
}

/* --- for members ---------------------------------------------------- */

void world_fail(struct world *w, enum ending code, const char *format, ...)
{
  if (w->ending != ENDING_NONE)
    return;
  w->ending = code;
  va_list args;
  va_start(args, format);
  (void)vsnprintf(w->reason.text, sizeof w->reason.text, format, args);
  va_end(args);
  error_flatten(&w->reason);
}

void world_blame(struct member *m, enum ending code, const char *format, ...)
{
  struct error why;
  if (m->world->ending != ENDING_NONE)
    return;
  va_list args;
  va_start(args, format);
  (void)vsnprintf(why.text, sizeof why.text, format, args);
  va_end(args);
  m->world->culprit = m->name;
  world_fail(m->world, code, "%s", why.text);
}

static void raise_disk_alarm(struct member *m)
{
  if (m->disk.alarm != nullptr)
    schedule_at(&m->world->schedule, m->disk.alarm, m->world->schedule.now_us);
  m->disk.alarm = nullptr;
}

void world_take_disk_call(struct member *m, enum disk_call call, enum disk_outcome outcome,
                          const char *path)
{
  if (disk_calls_add(&m->disk.calls, call, outcome, path, m->world->schedule.now_us) != 0)
    world_fail(m->world, ENDING_NO_MEMORY, "out of memory");
  m->disk.has_failed |= outcome == DISK_FAILS || outcome == DISK_FULL;
  if (outcome == DISK_WATCHED)
    raise_disk_alarm(m);
}

void world_take_disk_step(struct member *m, const char *text)
{
  if (bytes_format(&m->disk.trace, "%" PRId64 " %s", m->world->schedule.now_us, text) != 0 ||
      bytes_append_byte(&m->disk.trace, '\0') != 0)
    world_fail(m->world, ENDING_NO_MEMORY, "out of memory");
}

static int has_excuse(const struct member *m)
{
  return m->disk.has_failed || m->disk.was_damaged;
}

int world_excuse(struct member *m)
{
  if (has_excuse(m) && !m->disk.has_given_up) {
    m->disk.has_given_up = 1;
    raise_disk_alarm(m);
  }
  return m->disk.has_given_up;
}

/* Keeps the beginning of some bytes. Out of memory only costs the evidence. */
static void quote(struct bytes *to, struct slice bytes)
{
  to->length = 0;
  (void)bytes_append(to, bytes.data, bytes.length < QUOTED_BYTES ? bytes.length : QUOTED_BYTES);
}

void world_take_unfinished(struct member *m, struct slice bytes)
{
  if (bytes.length > 0)
    quote(&m->unfinished, bytes);
}

void world_storm(struct world *w, const char *sign, struct slice line)
{
  if (w->ending != ENDING_NONE)
    return;
  world_fail(w, ENDING_STORM, "a message storm: %s.", sign);
  content_abridge(line, w->example.text, SAMPLES_BYTES);
  error_flatten(&w->example);
}

void world_warn(struct member *m, enum member_warning kind, const char *format, ...)
{
  if (m->warning.text[0] != '\0')
    return;
  m->warning_kind = kind;
  m->warned_us = m->world->schedule.now_us;
  va_list args;
  va_start(args, format);
  (void)vsnprintf(m->warning.text, sizeof m->warning.text, format, args);
  va_end(args);
  error_flatten(&m->warning);
}

/* Maelstrom stops reading a node after a line that it cannot deliver. The run goes on. */
static void mute(struct member *m, enum member_warning kind, const char *why, struct slice line)
{
  m->is_muted = 1;
  m->warning.text[0] = '\0'; /* this one matters more */
  world_warn(m, kind, "%s, and was ignored from then on%s: %.*s", why,
             m->is_server ? "" : ", as in Maelstrom", (int)line.length, line.data);
}

/* Finds a sender or a receiver. Killed nodes count, since they come back; clients that left do
 * not. */
static struct endpoint *find_present(struct world *w, struct slice name)
{
  struct endpoint *e = network_find(&w->network, name);
  int has_gone = e != nullptr && e->is_closed && e->kind == ENDPOINT_CLIENT;
  return has_gone && !w->options.is_lenient ? nullptr : e;
}

static void mute_for(struct member *m, const char *what, struct slice name, struct slice line)
{
  struct error why;
  int was_there = network_find(&m->world->network, name) != nullptr;
  error_set(&why, "%s %.*s, which %s", what, (int)name.length, name.data,
            was_there ? "has disconnected" : "does not exist");
  mute(m, was_there ? WARNING_LATE : WARNING_MUTED, why.text, line);
}

/* Maelstrom starts n0 after the others. It stops reading a node that wrote to n0 before. */
static void warn_if_early(struct member *m, const struct endpoint *to)
{
  if (!to->is_waiting || to->ctx == m || m->is_server)
    return;
  if (m->early_to == nullptr)
    m->early_to = to->name.data;
  for (const struct member *other = m->world->members; other != nullptr; other = other->next)
    if (strcmp(other->name, to->name.data) < 0)
      return; /* it is not the first one */
  world_warn(m, WARNING_EARLY,
             "it sent a message to %s before that node got its init. Maelstrom starts that node "
             "last, and may then stop reading the sender's output. Wait for a client's message",
             to->name.data);
}

static int send(struct member *m, struct endpoint *from, struct endpoint *to, struct slice line)
{
  struct world *w = m->world;
  warn_if_early(m, to);
  m->wrote_us = w->schedule.now_us;
  if (to == m->endpoint && m->to_itself.length == 0)
    quote(&m->to_itself, line);
  if (to->kind != ENDPOINT_CLIENT)
    samples_see(&w->samples, line);
  struct error sign;
  const enum ending ending = storms_see(&w->growth, m, to, line, &sign);
  if (ending == ENDING_STORM)
    world_storm(w, sign.text, line);
  else if (ending != ENDING_NONE)
    world_fail(w, ending, "%s", sign.text);
  return network_send(&w->network, from, to, line);
}

int world_send(struct member *m, struct slice dest, struct slice line)
{
  struct endpoint *to = find_present(m->world, dest);
  if (m->is_muted)
    return 0;
  if (to != nullptr)
    return send(m, m->endpoint, to, line);
  mute_for(m, "it sent a message to", dest, line);
  return 0;
}

int world_number_line(const struct world *w, struct bytes *to, struct slice line)
{
  if (bytes_format(to, "{\"id\":%" PRIu64 ",", w->network.delivered_id) != 0)
    return -1;
  return bytes_append(to, line.data + 1, line.length - 1);
}

/* The body of the line that was heard, with the field "kind" if it gets a label. */
static struct slice labelled_body(struct world *w, const struct endpoint *to)
{
  const struct slice body = w->heard.body;
  if (w->label == nullptr || to->kind != ENDPOINT_NODE)
    return body;
  const struct slice kind = w->label(w->label_ctx, body);
  w->body.length = 0;
  if (kind.length == 0 ||
      bytes_format(&w->body, "{\"kind\":\"%.*s\",", (int)kind.length, kind.data) != 0 ||
      bytes_append(&w->body, body.data + 1, body.length - 1) != 0)
    return body;
  return bytes_slice(&w->body);
}

void world_take_line(struct member *m, struct slice line)
{
  struct world *w = m->world;
  struct error e;
  m->unfinished.length = 0;
  if (m->is_muted)
    return;
  if (envelope_read(&w->heard, line, &e) != 0) {
    struct error why;
    error_set(&why, "it wrote a line that is not a message (%s)", e.text);
    mute(m, WARNING_MUTED, why.text, line);
    return;
  }
  struct slice src = w->heard.src, dest = w->heard.dest;
  struct endpoint *from = find_present(w, src), *to = find_present(w, dest);
  if (from == nullptr)
    mute_for(m, "it sent a message with the src", src, line);
  else if (to == nullptr)
    mute_for(m, "it sent a message to", dest, line);
  w->line.length = 0;
  if (!m->is_muted && (envelope_write(&w->line, src, dest, labelled_body(w, to)) != 0 ||
                       send(m, from, to, bytes_slice(&w->line)) != 0))
    world_fail(w, ENDING_NO_MEMORY, "out of memory");
}

static void deliver(void *ctx, struct slice line)
{
  struct member *m = ctx;
  m->vtable->receive(m, line);
}

/* --- members ------------------------------------------------------------ */

int world_set_words(struct member *m, int count, char *const *words)
{
  free_words(m);
  m->words = calloc((size_t)count + 1, sizeof *m->words);
  if (m->words == nullptr)
    return -1;
  for (; m->word_count < count; m->word_count++)
    if ((m->words[m->word_count] = strdup(words[m->word_count])) == nullptr)
      return -1;
  return 0;
}

int world_add_node(struct world *w, struct slice id, struct member_kind kind, int word_count,
                   char *const *words, struct error *e)
{
  if (network_find(&w->network, id) != nullptr)
    return error_set(e, "there is a \"%.*s\" already", (int)id.length, id.data);
  if (kind.vtable->wait != w->options.kind.vtable->wait)
    return error_set(e, "real and virtual time do not mix");
  struct member *m = calloc(1, kind.vtable->bytes);
  if (m == nullptr)
    return error_set(e, "out of memory");
  m->vtable = kind.vtable;
  m->is_native = kind.is_native;
  m->group = kind.group;
  m->is_server = kind.is_server;
  m->world = w;
  if (world_set_words(m, word_count, words) != 0 ||
      (m->endpoint = network_add(&w->network, ENDPOINT_NODE, id, deliver, m)) == nullptr) {
    free_member(m);
    return error_set(e, "out of memory");
  }
  m->name = m->endpoint->name.data;
  m->next = w->members;
  w->members = m; /* the world owns it even if it fails to start */
  m->endpoint->is_closed = true;
  /* A node stands still until init, the first message from a client. Maelstrom sends it at once, so
   * programs need not be ready to run without it. */
  m->endpoint->is_waiting = true;
  return world_start(m, e);
}

struct member *world_find(const struct world *w, struct slice id)
{
  struct endpoint *e = network_find(&w->network, id);
  return e != nullptr && e->deliver == deliver ? e->ctx : nullptr;
}

int world_kill(struct member *m)
{
  if (!m->is_running)
    return -1;
  m->is_running = m->is_paused = 0;
  if (m->is_server && !m->loses_power)
    network_note_change(m->endpoint);
  else
    network_set_closed(m->endpoint, 1);
  m->vtable->kill(m);
  m->disk.leaves_zeros = 0;
  m->unfinished.length = 0;
  network_pause(m->endpoint, 0);
  return 0;
}

void world_power_off(struct member *m)
{
  if (m->vtable->power_off == nullptr)
    return;
  network_set_closed(m->endpoint, 1);
  m->vtable->power_off(m);
}

int world_start(struct member *m, struct error *e)
{
  if (m->is_running)
    return error_set(e, "%s runs already", m->name);
  m->disk.has_failed = m->disk.has_given_up = m->is_short_of_memory = 0;
  facts_forget_states(&m->world->facts, m->name);
  if (m->vtable->start(m, e) != 0)
    return -1;
  m->is_running = 1;
  m->is_muted = 0;
  network_set_closed(m->endpoint, 0);
  return 0;
}

int world_pause(struct member *m, int is_paused)
{
  if (!m->is_running)
    return -1;
  m->is_paused = is_paused;
  network_pause(m->endpoint, is_paused && !m->is_server);
  m->vtable->pause(m);
  return 0;
}

static void take_statement(struct member *m, const struct statement *s)
{
  struct world *w = m->world;
  const int group = w->options.is_mixed ? m->group : MEASURES_ALL;
  const int result = s->kind == STATEMENT_MEASURE
                       ? measures_take(&w->measures, s, m->name, group, w->schedule.now_us)
                       : facts_take(&w->facts, s, m->name, w->schedule.now_us);
  /* A node's state only explains a result, and a node also reports it when memory is short. */
  if (result < 0 && s->kind != STATEMENT_STATE)
    world_fail(w, ENDING_NO_MEMORY, "out of memory");
  else if (result > 0 && w->is_strict)
    world_fail(w, ENDING_BROKEN_FACT, "a node broke an invariant");
}

/* Takes a "has" statement as the typed fact for which it stands. */
static void take_has(struct member *m, const struct statement *has)
{
  struct declaration d;
  struct statement s;
  struct bytes room = {};
  if (!declaration_from_has(&d, has))
    return;
  if (declaration_write(&d, &s, &room) == 0)
    take_statement(m, &s);
  else
    world_fail(m->world, ENDING_NO_MEMORY, "out of memory");
  bytes_free(&room);
}

void world_take_statement(struct member *m, const struct statement *s)
{
  if (s->kind == STATEMENT_HAS)
    take_has(m, s);
  else
    take_statement(m, s);
}

enum { LOG_HEAD_BYTES = 32 << 20, LOG_TAIL_BYTES = 1 << 20 };

/* Drops the lines between the head of a log and its tail, once they are as long as the tail. */
static void shorten_log(struct member *m)
{
  static const char gap[] = "over 32 MiB of diagnostics: some lines are left out here\n";
  const size_t to = m->log_head + sizeof gap - 1;
  if (m->log.length < to + 2 * (size_t)LOG_TAIL_BYTES)
    return;
  size_t from = m->log.length - LOG_TAIL_BYTES;
  while (from > to && m->log.data[from - 1] != '\n')
    from--;
  if (from == to)
    return;
  memcpy(m->log.data + m->log_head, gap, sizeof gap - 1);
  memmove(m->log.data + to, m->log.data + from, m->log.length - from);
  m->log.length -= from - to;
  size_t *borders = (size_t *)(void *)m->disk.log_borders.data;
  for (size_t i = 0; i < m->disk.log_borders.length / sizeof *borders; i++)
    if (borders[i] > m->log_head)
      borders[i] = borders[i] > from ? borders[i] - (from - to) : to;
}

/* Stores a line that comes in two parts. */
static void take_log(struct member *m, struct slice head, struct slice tail)
{
  const int was_excused = m->disk.log_borders.length / sizeof m->log.length % 2 == 1;
  if ((has_excuse(m) || m->is_short_of_memory) != was_excused &&
      bytes_append(&m->disk.log_borders, &m->log.length, sizeof m->log.length) != 0)
    return;
  const struct log_mark mark = {m->world->schedule.now_us, m->log.length,
                                head.length + tail.length};
  if (bytes_append_slice(&m->log, head) != 0 || bytes_append_slice(&m->log, tail) != 0)
    return;
  (void)bytes_append_byte(&m->log, '\n');
  if (m->log_head >= LOG_HEAD_BYTES) {
    shorten_log(m);
    return;
  }
  m->log_head = m->log.length;
  if (m->world->network.journal != nullptr && m->log_marks.length < LOG_HEAD_BYTES)
    (void)bytes_append(&m->log_marks, &mark, sizeof mark);
}

void world_take_log(struct member *m, struct slice line)
{
  take_log(m, line, SLICE(""));
}

void world_take_diagnostics(struct member *m, struct slice line)
{
  const struct diagnostic d = statement_receive(line);
  if (d.has_statement)
    world_take_statement(m, &d.statement);
  /* An engine may have written a "has", and not the program. */
  if (d.has_text && !(d.has_statement && d.statement.kind == STATEMENT_HAS))
    take_log(m, d.text[0], d.text[1]);
}

/* Many programs read lines into a buffer of a fixed size, and fail on a longer one. */
static void check_longest(struct world *w)
{
  const struct network_longest *l = &w->network.longest;
  if (w->options.max_line == 0 || l->length <= w->options.max_line || w->ending != ENDING_NONE)
    return;
  w->culprit = l->src->name.data;
  world_fail(w, ENDING_LONG_LINE, "sent %s a line of %zu bytes, where at most %zu are allowed",
             l->dest->name.data, l->length, w->options.max_line);
}

/* --- time --------------------------------------------------------------- */

static int describe_ending(const struct world *w, struct error *e)
{
  if (w->culprit != nullptr)
    return error_set(e, "%s %s", w->culprit, w->reason.text);
  if (w->ending == ENDING_STORM)
    return error_set(e, "%s One of them: %s", w->reason.text, w->example.text);
  return error_set(e, "%s", w->reason.text);
}

uint64_t world_work(const struct world *w)
{
  return w->schedule.events + w->network.bytes / CONTENT_UNIT_BYTES;
}

uint64_t world_node_work(const struct world *w)
{
  return w->turn_work + w->network.bytes / CONTENT_UNIT_BYTES;
}

int world_run(struct world *w, int64_t until_us, const int *stop, struct error *e)
{
  while (w->ending == ENDING_NONE && (stop == nullptr || *stop == 0)) {
    if (w->stop_node_work > 0 && world_node_work(w) >= w->stop_node_work)
      break;
    int64_t due_us = until_us;
    if (w->options.kind.vtable->wait != nullptr && w->schedule.now_us < until_us)
      due_us = w->schedule.now_us;
    enum schedule_result result = schedule_step(&w->schedule, due_us);
    if (result == SCHEDULE_LIVELOCK)
      world_fail(w, ENDING_STANDSTILL,
                 "time stands still: a million events at one instant. Do nodes forward the same "
                 "messages in a loop with zero latency, or sleep for 0 s in a loop?");
    check_longest(w);
    if (interrupt_came() || (w->max_work > 0 && world_work(w) > w->max_work))
      world_fail(w, ENDING_INTERRUPTED, "interrupted");
    if (w->ending != ENDING_NONE || result != SCHEDULE_IDLE)
      continue;
    if (due_us >= until_us)
      break;
    w->options.kind.vtable->wait(w, until_us);
  }
  return w->ending == ENDING_NONE ? 0 : describe_ending(w, e);
}
