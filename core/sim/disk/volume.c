#include "sim/disk/volume.h"

#include "sim/disk/changes.h"

enum {
  PAGE = VOLUME_PAGE,
  MAX_WHOLE_APPEND = 16 * PAGE,

  /* Once a file has this many changes, we save each overwritten page only once. That limits the
   * memory, at the cost that a power failure cannot leave the page's intermediate states. */
  MANY_CHANGES = 4096,

  /* When the journal reaches either of these limits, its older half is committed. */
  MAX_NAMES = 1024,
  MAX_HELD_BLOCKS = (1 << 30) / PAGE
};

static int64_t min(int64_t a, int64_t b)
{
  return a < b ? a : b;
}

static int64_t max(int64_t a, int64_t b)
{
  return a > b ? a : b;
}

static int64_t end_in_page(int64_t at, int64_t end)
{
  return min(at - at % PAGE + PAGE, end);
}

static void find_writes(struct volume *v, struct volume_file *f)
{
  if (v->host->find_writes != nullptr)
    v->host->find_writes(f);
}

/* --- space -------------------------------------------------------------- */

/* Finds the blocks that a file already uses, since a file may hold data before the volume first
 * sees it. Only the first call does any work. */
static void count_blocks(struct volume *v, struct volume_file *f)
{
  if (f->is_counted)
    return;
  f->is_counted = true;
  for (int64_t at, hole = 0; (at = v->host->find_data(f, hole, &hole)) >= 0;) {
    (void)blocks_set(&f->taken, at / PAGE, changes_pages(hole), true);
    (void)blocks_set(&f->written, at / PAGE, changes_pages(hole), true);
  }
}

static enum block_state state_of(const struct volume_file *f, int64_t block)
{
  if (blocks_count(&f->written, block, block + 1) > 0)
    return BLOCK_WRITTEN;
  return blocks_count(&f->taken, block, block + 1) > 0 ? BLOCK_RESERVED : BLOCK_HOLE;
}

int64_t volume_blocks(struct volume *v, struct volume_file *f)
{
  count_blocks(v, f);
  return blocks_count(&f->taken, 0, INT64_MAX);
}

void volume_set_full(struct volume *v, bool is_full)
{
  if (is_full == v->is_full)
    return;
  for (struct volume_file *f = nullptr; is_full && (f = v->host->next(v, f)) != nullptr;)
    find_writes(v, f);
  v->is_full = is_full;
  v->free_blocks = 0;
}

int64_t volume_room(struct volume *v, struct volume_file *f, int64_t at, int64_t count)
{
  if (!v->is_full || f->is_in_memory)
    return count;
  count_blocks(v, f);
  const int64_t end = blocks_find_missing(&f->taken, at / PAGE, v->free_blocks);
  return end >= changes_pages(at + count) ? count : max(end * PAGE - at, 0);
}

int64_t volume_retry_write(struct volume *v, struct volume_file *f, int64_t size, int64_t at,
                           int64_t count)
{
  const int64_t room = volume_room(v, f, at, count);
  if (room < count && end_in_page(at + room, at + count) > size)
    (void)changes_set_blocks(v, f, changes_pages(room > 0 ? max(size, at + room) : size), INT64_MAX,
                             BLOCK_HOLE);
  return volume_room(v, f, at, count);
}

int volume_reserve(struct volume *v, struct volume_file *f, int64_t at, int64_t count)
{
  const int64_t first = at / PAGE, end = count > 0 ? changes_pages(at + count) : first;
  count_blocks(v, f);
  if (v->is_full && !f->is_in_memory)
    v->free_blocks = max(v->free_blocks - (end - first) + blocks_count(&f->taken, first, end), 0);
  return blocks_set(&f->taken, first, end, true);
}

void volume_unlink(struct volume *v, struct volume_file *f)
{
  count_blocks(v, f);
  changes_drop_all(f);
  f->is_unlinked = true;
}

void volume_free_blocks(struct volume *v, struct volume_file *f)
{
  if (v->is_full && !f->is_in_memory && !f->is_freed)
    v->free_blocks += volume_blocks(v, f);
  f->is_freed = true;
}

void volume_free_file(struct volume *v, struct volume_file *f)
{
  volume_free_blocks(v, f);
  if (v->repair.file == f)
    v->repair.file = nullptr;
  changes_drop_all(f);
  blocks_free(&f->taken);
  blocks_free(&f->written);
}

/* --- bytes -------------------------------------------------------------- */

/* Adds an undo record for `c`, a change within one page. The record holds the old bytes, the old
 * size and the old state of the block. Returns 0, or -1 on out of memory. */
static int keep(struct volume *v, struct volume_file *f, struct change *c, int64_t size,
                const char *old)
{
  const int64_t page = c->at / PAGE;
  if (f->is_unlinked)
    return 0;
  c->mark = v->mark;
  c->block = state_of(f, page);
  c->size = c->end > size ? size : -1;
  if (changes_count(f) >= MANY_CHANGES && c->size < 0 && c->kind == CHANGE_WRITE) {
    if (map_get(&f->saved_whole, (uint64_t)page) != nullptr)
      return 0;
    if (map_set(&f->saved_whole, (uint64_t)page, f) != 0)
      return -1;
    c->at = page * PAGE;
    c->end = old != nullptr ? c->end : c->at + PAGE;
  }
  c->saved = (size_t)max(min(c->end, size) - c->at, 0);
  return changes_add(v, f, c, old);
}

/* All pages of a small write share one mark, so that most power failures do not tear the write. */
int volume_write(struct volume *v, struct volume_file *f, int64_t size, int64_t at, int64_t count)
{
  const bool is_short = count <= (at >= size ? MAX_WHOLE_APPEND : PAGE);
  const size_t before = changes_count(f);
  int result = 0;
  count_blocks(v, f);
  for (int64_t from = at, to; result == 0 && from < at + count; from = to) {
    to = end_in_page(from, at + count);
    v->mark += from == at || !is_short;
    result = keep(v, f, &(struct change){.at = from, .end = to}, size, nullptr);
    size = max(size, to);
  }
  if (result == 0 && count > 0)
    result = changes_set_blocks(v, f, at / PAGE, changes_pages(at + count), BLOCK_WRITTEN);
  for (size_t i = 0; result != 0 && i < changes_count(f); i++)
    changes_of(f)[i]->is_chosen = i >= before;
  if (result != 0) /* the host will not carry out the write */
    changes_drop_chosen(f);
  return result;
}

int volume_wrote(struct volume *v, struct volume_file *f, int64_t at, struct slice before)
{
  const int64_t end = at + (int64_t)before.length;
  v->mark++;
  if (keep(v, f, &(struct change){.at = at, .end = end}, end, before.data) != 0)
    return -1;
  return changes_set_blocks(v, f, at / PAGE, at / PAGE + 1, BLOCK_WRITTEN);
}

/* Adds undo records for the data in a range that is about to be punched out or cut off. */
static int keep_data(struct volume *v, struct volume_file *f, enum change_kind kind, int64_t size,
                     int64_t at, int64_t end)
{
  for (int64_t hole; at < end && (at = v->host->find_data(f, at, &hole)) >= 0;)
    for (; at < min(hole, end); at = end_in_page(at, end))
      if (keep(v, f, &(struct change){.kind = kind, .at = at, .end = end_in_page(at, end)}, size,
               nullptr) != 0)
        return -1;
  return 0;
}

int volume_punch(struct volume *v, struct volume_file *f, int64_t size, int64_t at, int64_t count)
{
  count_blocks(v, f);
  v->mark++;
  if (keep_data(v, f, CHANGE_WRITE, size, at, min(at + count, size)) != 0)
    return -1;
  return changes_set_blocks(v, f, changes_pages(at), (at + count) / PAGE, BLOCK_HOLE);
}

/* Unless the file grows, a resize also releases the blocks that were reserved past its end. */
int volume_resize(struct volume *v, struct volume_file *f, int64_t size, int64_t new_size)
{
  count_blocks(v, f);
  if (new_size != size && !f->is_unlinked) {
    const struct change resize = {
      .mark = ++v->mark, .kind = CHANGE_RESIZE, .at = new_size, .end = new_size, .size = size};
    map_free(&f->saved_whole);
    if (changes_add(v, f, &resize, nullptr) != 0 ||
        keep_data(v, f, CHANGE_CUT, size, new_size, size) != 0)
      return -1;
  }
  if (new_size > size)
    return 0;
  return changes_set_blocks(v, f, changes_pages(new_size), INT64_MAX, BLOCK_HOLE);
}

/* --- names -------------------------------------------------------------- */

static void commit(struct volume *v, uint64_t mark)
{
  for (struct volume_name *n; (n = v->oldest) != nullptr && n->mark <= mark;) {
    v->oldest = n->newer;
    if (v->oldest != nullptr)
      v->oldest->older = nullptr;
    else
      v->newest = nullptr;
    v->name_count--;
    v->held_blocks -= n->held_blocks;
    v->host->end_name(n, true);
  }
}

void volume_commit(struct volume *v)
{
  commit(v, v->mark);
}

static void make_room_in_journal(struct volume *v)
{
  if (v->name_count < MAX_NAMES && v->held_blocks < MAX_HELD_BLOCKS)
    return;
  const struct volume_name *middle = v->oldest;
  for (size_t i = 0; i < v->name_count / 2; i++)
    middle = middle->newer;
  commit(v, middle->mark);
}

void volume_rename(struct volume *v, struct volume_name *n, struct volume_file *from,
                   struct volume_file *to, bool is_same_call)
{
  is_same_call = is_same_call && v->newest != nullptr;
  if (!is_same_call)
    make_room_in_journal(v);
  *n = (struct volume_name){.older = v->newest, .mark = is_same_call ? v->newest->mark : ++v->mark};
  /* otherwise this call has just given the file a new name */
  if (from != nullptr && from->named_mark != n->mark)
    n->held_blocks = volume_blocks(v, from);
  if (from != nullptr)
    from->named_mark = n->mark;
  if (to != nullptr) {
    to->is_unlinked = false; /* the file may have been created without a name */
    to->named_mark = n->mark;
    to->made_mark = to->made_mark != 0 ? to->made_mark : n->mark;
  }
  *(v->newest != nullptr ? &v->newest->newer : &v->oldest) = n;
  v->newest = n;
  v->name_count++;
  v->held_blocks += n->held_blocks;
}

bool volume_has_new_name(const struct volume *v, const struct volume_file *f)
{
  return v->oldest != nullptr && f->named_mark >= v->oldest->mark;
}

void volume_reset(struct volume *v)
{
  volume_commit(v);
  bytes_free(&v->repair.old);
  *v = (struct volume){.host = v->host};
}

/* --- syncs -------------------------------------------------------------- */

static bool is_covered(const struct change *c, const struct volume_sync *s)
{
  if (c->mark > s->mark || c->has_failed)
    return false;
  return c->kind != CHANGE_WRITE ||
         (c->at / PAGE >= s->at / PAGE && c->at / PAGE < changes_pages(s->end));
}

/* Drops the undo records of the changes that a sync has written. Returns the mark of the last such
 * change that needs the journal because it set a size or used a new block, or 0. */
static uint64_t settle(struct volume_file *f, const struct volume_sync *s)
{
  struct change **all = changes_of(f);
  uint64_t journaled = 0;
  bool is_size_durable = false;
  for (size_t i = 0; i < changes_count(f); i++)
    all[i]->is_chosen = is_covered(all[i], s);
  changes_choose_covered(f);
  for (size_t i = changes_count(f); i-- > 0;) {
    struct change *c = all[i];
    if (c->is_chosen) {
      f->has_reached_disk = true;
      is_size_durable |= c->size >= 0;
      if (journaled == 0 && (c->size >= 0 || c->block != BLOCK_WRITTEN))
        journaled = c->mark;
    } else if (is_size_durable) {
      c->size = -1;
      c->is_chosen = c->at == c->end;
    }
  }
  changes_drop_chosen(f);
  return journaled;
}

static void settle_all(struct volume *v, uint64_t mark)
{
  const struct volume_sync all = {.end = INT64_MAX, .mark = mark};
  for (struct volume_file *f = nullptr; (f = v->host->next(v, f)) != nullptr;)
    (void)settle(f, &all);
}

static bool is_of_disk(const struct volume_sync *s)
{
  return s->scope == VOLUME_DISK || s->scope == VOLUME_SILENT;
}

void volume_begin_sync(struct volume *v, struct volume_sync *s)
{
  struct volume_file *f = s->file;
  s->has_failed = false;
  s->mark = s->names_mark = v->mark;
  s->failures = f != nullptr ? f->failures : v->failures;
  if (f != nullptr) {
    s->names_mark = s->scope == VOLUME_DATA ? f->made_mark : f->named_mark;
    map_free(&f->saved_whole);
  }
  while (is_of_disk(s) && (f = v->host->next(v, f)) != nullptr)
    map_free(&f->saved_whole);
}

bool volume_must_write(const struct volume *v, const struct volume_sync *s,
                       const struct volume_file *f)
{
  if (f == nullptr)
    return v->oldest != nullptr;
  for (size_t i = changes_count(f); i-- > 0;)
    if (changes_of(f)[i]->kind == CHANGE_WRITE && is_covered(changes_of(f)[i], s))
      return true;
  return false;
}

void volume_fail_sync(struct volume *v, struct volume_sync *s, struct volume_file *f)
{
  bool has_lost = false;
  s->has_failed = !is_of_disk(s);
  for (size_t i = 0; f != nullptr && i < changes_count(f); i++) {
    struct change *c = changes_of(f)[i];
    if (c->kind == CHANGE_WRITE && is_covered(c, s))
      c->has_failed = has_lost = true;
  }
  if (has_lost) {
    f->has_unseen_error = v->has_unseen_error = true;
    f->failures++;
    v->failures++;
  }
}

/* Returns whether an open file has an error to report, and clears that error. When a sync first
 * sees an error, the error is flagged on all files that are open at that time. */
static bool take_error(struct volume *v, struct volume_file *f, unsigned *errors)
{
  const unsigned bit = f != nullptr ? VOLUME_FILE_ERROR : VOLUME_DISK_ERROR;
  bool *is_unseen = f != nullptr ? &f->has_unseen_error : &v->has_unseen_error;
  const bool has_error = *is_unseen || (*errors & bit) != 0;
  if (*is_unseen && v->host->flag_open_files != nullptr)
    v->host->flag_open_files(f, bit);
  *is_unseen = false;
  *errors &= ~bit;
  return has_error;
}

int volume_end_sync(struct volume *v, const struct volume_sync *s, unsigned *errors)
{
  struct volume_file *f = s->file;
  uint64_t journaled = 0;
  if (is_of_disk(s))
    settle_all(v, s->mark);
  if (f != nullptr && !s->has_failed) {
    journaled = settle(f, s);
    f->was_synced = true;
  }
  if (!s->has_failed)
    commit(v, journaled > s->names_mark ? journaled : s->names_mark);
  if (s->scope == VOLUME_FOLDER || s->scope == VOLUME_SILENT)
    return s->has_failed ? -1 : 0;
  const bool has_failed_meanwhile = s->failures != (f != nullptr ? f->failures : v->failures);
  return take_error(v, f, errors) || s->has_failed || has_failed_meanwhile ? -1 : 0;
}

static void find_all_writes(struct volume *v)
{
  for (struct volume_file *f = nullptr; (f = v->host->next(v, f)) != nullptr;)
    find_writes(v, f);
}

void volume_sync_all(struct volume *v)
{
  find_all_writes(v);
  settle_all(v, v->mark);
  volume_commit(v);
}

void volume_write_back(struct volume *v, int64_t now_ns)
{
  const int64_t period = now_ns / INT64_C(5000000000);
  if (period <= v->period)
    return;
  find_all_writes(v);
  for (v->period = max(v->period, period - VOLUME_AGES); v->period < period;)
    v->period_marks[++v->period % VOLUME_AGES] = v->mark;
  settle_all(v, v->period_marks[(period + 1) % VOLUME_AGES]);
  commit(v, v->period_marks[(period - 1) % VOLUME_AGES]);
}

/* A page that the program has written to again is not evicted. The file's size does not change. */
void volume_evict(struct volume *v, struct volume_file *f, int64_t at, int64_t end)
{
  if (f->failures == 0 || f->is_unlinked)
    return;
  find_writes(v, f);
  struct change **all = changes_of(f);
  const int64_t size = v->host->size(f);
  for (size_t i = 0; i < changes_count(f); i++)
    all[i]->is_chosen = !all[i]->has_failed;
  changes_choose_covered(f);
  for (size_t i = changes_count(f); i-- > 0;) {
    struct change *c = all[i];
    if (!c->is_chosen && c->at / PAGE >= changes_pages(at) && c->at / PAGE < end / PAGE) {
      c->block = c->block == BLOCK_HOLE ? BLOCK_RESERVED : c->block;
      changes_undo(v, f, c, size);
      c->end = c->at;
    }
    c->is_chosen = c->at == c->end && c->size < 0;
  }
  changes_drop_chosen(f);
}
