#include "sim/supervisor/main/turns.h"

#include "base/system.h"
#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/files/drive.h"
#include "sim/supervisor/files/files.h"
#include "sim/supervisor/files/rules.h"
#include "sim/supervisor/files/usage.h"
#include "sim/supervisor/main/call_table.h"
#include "sim/supervisor/main/dump.h"
#include "sim/supervisor/main/launch.h"
#include "sim/supervisor/main/placement.h"
#include "sim/supervisor/main/rerun.h"
#include "sim/supervisor/main/run.h"
#include "sim/supervisor/main/server.h"
#include "sim/supervisor/net/net.h"
#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/scheduler/threads.h"
#include "sim/supervisor/tracee/core_file.h"
#include "sim/supervisor/tracee/exits.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/turn/turn.h"

#include <errno.h>
#include <inttypes.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { PIECE_BYTES = 16 << 10, KEPT_BYTES = 256 << 10 };

/* Reads a turn into a buffer. Returns 0, or -1 when the simulator has ended. */
static int read_turn(int from, struct bytes *turn)
{
  turn->length = 0;
  bytes_trim(turn, KEPT_BYTES);
  while (turn->length <= sizeof(struct turn_head) || turn->data[turn->length - 1] != '\n') {
    if (bytes_reserve(turn, PIECE_BYTES) != 0)
      abort();
    const ssize_t n = read(from, turn->data + turn->length, turn->capacity - turn->length);
    if (n == 0 || (n < 0 && errno != EINTR))
      return -1;
    turn->length += n > 0 ? (size_t)n : 0;
  }
  return 0;
}

/* Moves the whole lines of a stream to the answer. Returns 0, or -1 on out of memory. */
static int move_lines(struct bytes *to, struct bytes *stream, bool is_last)
{
  if (stream->length == 0)
    return 0;
  if (is_last && stream->data[stream->length - 1] != '\n' && bytes_append_byte(stream, '\n') != 0)
    return -1;
  const char *last = memrchr(stream->data, '\n', stream->length);
  const size_t count = last != nullptr ? (size_t)(last + 1 - stream->data) : 0;
  if (bytes_append(to, stream->data, count) != 0)
    return -1;
  bytes_consume(stream, count);
  bytes_trim(stream, KEPT_BYTES);
  return 0;
}

static size_t lost_writes; /* for the next answer */

static void answer(int to, int64_t wake, int status)
{
  static struct bytes all;
  const bool is_last = status != TURN_RUNS;
  struct turn_answer head = {
    .wake_ns = wake, .status = status, .lost_writes = (int64_t)lost_writes};
  lost_writes = 0;
  head.unread_bytes = (int64_t)schedule_unread_bytes();
  head.is_busy = schedule_is_busy();
  if (node.clock != nullptr) {
    head.clock_readings = node.clock->readings;
    head.wall_readings = node.clock->wall_readings;
    node.clock->readings = node.clock->wall_readings = 0;
  }
  all.length = 0;
  bytes_trim(&all, KEPT_BYTES);
  if (bytes_append(&all, &head, sizeof head) != 0 ||
      move_lines(&all, &node.segments, is_last) != 0 ||
      move_lines(&all, &node.output[0], is_last) != 0)
    abort();
  const size_t rest = node.output[0].length;
  if (bytes_append(&all, node.output[0].data,
                   rest < TURN_UNFINISHED_BYTES ? rest : TURN_UNFINISHED_BYTES) != 0)
    abort();
  head.out_bytes = (int64_t)(all.length - sizeof head);
  if (move_lines(&all, &node.output[1], is_last) != 0 || notes_move(&all) != 0)
    abort();
  head.err_bytes = (int64_t)(all.length - sizeof head) - head.out_bytes;
  memcpy(all.data, &head, sizeof head);
  if (rerun_repeats_answer((struct slice){all.data + sizeof head, (size_t)head.out_bytes}))
    return;
  size_t written;
  if (system_write(to, bytes_slice(&all), &written) != 0)
    _exit(0); /* the simulator has ended */
}

static void write_profile(const char *path)
{
  FILE *file = path != nullptr ? fopen(path, "ae") : nullptr;
  if (file == nullptr)
    return;
  struct rusage usage = {};
  (void)getrusage(RUSAGE_SELF, &usage);
  (void)fprintf(file, "supervisor_kb=%ld stops=%" PRIu64, usage.ru_maxrss, node.stops);
  for (long number = 0; number < NODE_CALLS; number++)
    if (node.calls[number] > 0)
      (void)fprintf(file, " %s=%" PRIu64, call_name(number), node.calls[number]);
  (void)fputc('\n', file);
  (void)fclose(file);
}

/* The status for an answer. Fails if a signal has ended the program. */
static int status_of_node(void)
{
  if (!threads_are_done())
    return TURN_RUNS;
  notes_explain_end(bytes_slice(&node.output[1]));
  if (node.root->programs == 0 || server_lacks_command()) /* its stderr says why */
    node_fail(ENDING_NOT_STARTED, "could not be started");
  exits_report(node.root->status, TURN_STAYS_DOWN);
  if (WIFSIGNALED(node.root->status))
    node_fail(ENDING_EXITED, "was killed by signal %d (%s)", WTERMSIG(node.root->status),
              strsignal(WTERMSIG(node.root->status)));
  return WEXITSTATUS(node.root->status);
}

static void start(const struct turn_head *head, char **words)
{
  threads_kill_all();
  calls_restart();
  notes_restart();
  usage_restart();
  tree_sweep();
  if (head->todo == TURN_START) {
    tree_reset();
    notes_reset();
    net_reset(true);
    shared_memory_reset();
    server_reset();
    core_file_forget_crash();
  }
  node.has_read_input = false;
  node.input.length = node.segments.length = node.output[0].length = node.output[1].length = 0;
  node.stops = 0;
  memset(node.calls, 0, sizeof node.calls);
  node.clock->now = head->now_ns;
  shared_pages_reset();
  schedule_reset(head->seed);
  if (!node.is_server)
    launch_program(words);
}

static void take_kernel_turn(int to)
{
  net_pump();
  answer(to, net_due(), TURN_RUNS);
}

static void take_server_turn(const struct turn_head *head, struct slice line, int to)
{
  if (node.clock->now < head->now_ns)
    node.clock->now = head->now_ns;
  if (line.length > 0)
    server_take(line);
  if (head->todo == TURN_KERNEL || node.root == nullptr) {
    take_kernel_turn(to);
    return;
  }
  if (threads_are_done()) { /* an earlier turn has reported the end */
    answer(to, NEVER, TURN_RUNS);
    return;
  }
  int64_t wake = run_threads(head->now_ns, SLICE(""));
  while (threads_are_done() && server_take_exit()) {
    if (node.root == nullptr) { /* it has shut down */
      take_kernel_turn(to);
      return;
    }
    wake = run_threads(head->now_ns, SLICE(""));
  }
  server_note_ports();
  answer(to, wake, status_of_node());
}

static void take_turn(struct slice turn, int to, char **words, const char *profile)
{
  struct turn_head head;
  memcpy(&head, turn.data, sizeof head);
  const struct slice rules = {turn.data + sizeof head, (size_t)head.rule_bytes};
  const size_t length = turn.length - sizeof head - rules.length;
  const struct slice line = {rules.data + rules.length, length > 1 ? length : 0};
  node.is_inspected = head.is_inspected != 0;
  if (node.is_server && head.todo != TURN_START)
    volume_write_back(&tree_volume, head.now_ns);
  if (head.todo == TURN_DAMAGE) {
    drive_damage(head.damage, rules.data);
    answer(to, NEVER, TURN_RUNS);
    return;
  }
  const int loses_power = head.todo == TURN_POWER_OFF || head.todo == TURN_ZERO_TAIL;
  if (head.todo == TURN_KILL || loses_power ||
      (head.todo == TURN_RUN && node.root == nullptr && !node.is_server)) {
    const bool is_cut_short = head.todo == TURN_KILL && node.root != nullptr && !threads_are_done();
    write_profile(profile);
    threads_kill_all();
    if (is_cut_short) /* only after a kill: a program that exits restarts too soon for eviction */
      drive_evict_all();
    if (loses_power) {
      lost_writes = drive_lose_power(head.seed, head.todo == TURN_ZERO_TAIL);
      net_reset(false);
      shared_memory_reset();
    }
    answer(to, NEVER, TURN_RUNS);
    return;
  }
  placement_follow((int)head.processor);
  if (node.clock == nullptr)
    node.clock = shared_pages_make();
  node.clock->wall_offset = head.wall_ns - head.now_ns;
  if (head.todo == TURN_RUN)
    node.stalls = head.stalls;
  else if (head.todo != TURN_KERNEL)
    start(&head, words);
  rules_begin_turn(rules);
  syncs_begin_turn(&head);
  if (node.is_server) {
    take_server_turn(&head, line, to);
    return;
  }
  const int64_t wake = run_threads(head.now_ns, line);
  answer(to, wake, status_of_node());
}

/* Handles a turn if it is a TURN_DUMP, and returns whether it was. Such a turn is not part of the
 * run, so it is not recorded for a rerun. */
static int take_dump(struct slice turn, int to)
{
  struct turn_head head;
  struct bytes notes = {};
  size_t written;
  memcpy(&head, turn.data, sizeof head);
  if (head.todo != TURN_DUMP)
    return 0;
  dump_node(turn.data + sizeof head);
  if (notes_move(&notes) != 0)
    abort();
  const struct turn_answer reply = {.status = TURN_RUNS, .err_bytes = (int64_t)notes.length};
  if (system_write(to, (struct slice){(const char *)&reply, sizeof reply}, &written) != 0 ||
      system_write(to, bytes_slice(&notes), &written) != 0)
    _exit(0); /* the simulator has ended */
  bytes_free(&notes);
  return 1;
}

void turns_serve(int from, int to, char **words, const char *profile)
{
  static struct bytes turn;
  node.is_server = strcmp(words[0], "--server") == 0;
  drive_install();
  if (setjmp(node.on_failure) != 0) {
    threads_kill_all();
    if (node.clock != nullptr)
      (void)shortcuts_collect(); /* collect the program's last output */
    if (!rerun_begin()) {
      notes_add(TURN_NOTE_FAILURE, node.failure);
      answer(to, NEVER, TURN_FAILED);
    }
  }
  for (struct slice again; rerun_next_turn(&again);)
    take_turn(again, to, words, profile);
  while (read_turn(from, &turn) == 0) {
    if (take_dump(bytes_slice(&turn), to))
      continue;
    rerun_record(bytes_slice(&turn));
    take_turn(bytes_slice(&turn), to, words, profile);
  }
  threads_kill_all();
}
