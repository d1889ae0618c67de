#include "sim/network/journal.h"

#include "base/hash.h"
#include "wire/json_write.h"

/* Writes a message to the journal, and truncates it if it is a long TCP segment of a server. The
 * cut falls within the segment's data, which is its last field (sim/supervisor/net/segment.h). */
static void record_line(struct network *n, const struct endpoint *src, struct slice line)
{
  const struct slice after_data = SLICE("\"}}"); /* the cut must come before this suffix */
  const bool is_cut = n->options.has_servers && !n->has_whole_journal &&
                      src->kind == ENDPOINT_NODE &&
                      line.length > JOURNAL_LONG_LINE_BYTES + after_data.length;
  if (is_cut)
    line.length = JOURNAL_LONG_LINE_BYTES;
  while (is_cut && line.data[line.length - 1] == '\\')
    line.length--;
  (void)bytes_append_slice(n->journal, line);
  if (is_cut)
    (void)bytes_append_slice(n->journal, SLICE("\",\"is_cut\":true}}"));
}

/* The journal records a message's wait for its sender's link only if the wait is at least this
 * long. */
enum { LONG_QUEUE_US = 100000 };

void journal_record(struct network *n, const char *what, uint64_t id, const struct endpoint *src,
                    struct slice line, int64_t queued_us)
{
  n->fingerprint = hash_u64(n->fingerprint ^ (uint64_t)n->schedule->now_us ^ id << 32);
  if (n->journal == nullptr || (n->options.is_large && journal_is_long_request(src, line)))
    return;
  if (n->journal->length > JOURNAL_BYTES) {
    if (n->journal_full_us == 0)
      n->journal_full_us = n->schedule->now_us;
    return;
  }
  if (id >= n->journaled_ids)
    n->journaled_ids = id + 1;
  /* Out of memory is not an error here: an incomplete journal is better than none. */
  (void)bytes_append_slice(n->journal, SLICE("{\"time\":"));
  (void)json_write_int(n->journal, n->schedule->now_us);
  (void)bytes_append_slice(n->journal, SLICE(",\"event\":\""));
  (void)bytes_append_slice(n->journal, slice_of(what));
  (void)bytes_append_slice(n->journal, SLICE("\",\"id\":"));
  (void)json_write_int(n->journal, (int64_t)id);
  if (queued_us >= LONG_QUEUE_US) {
    (void)bytes_append_slice(n->journal, SLICE(",\"queued\":"));
    (void)json_write_int(n->journal, queued_us);
  }
  (void)bytes_append_slice(n->journal, SLICE(",\"message\":"));
  record_line(n, src, line);
  (void)bytes_append(n->journal, "}\n", 2);
}
