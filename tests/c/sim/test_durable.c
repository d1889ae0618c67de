/* Durable logs of a node: changes, syncs and rewrites, on disks that work, are full, or fail. */
#include "unit.h"

#include "failing_alloc.h"
#include "flaky_disk.h"
#include "node/node_data.h"
#include "node_fixture.h"
#include "store/wal.h"

#include <stdio.h>

static const char script[] =
  "local log, l, why = (require 'hearsay.log') "
  "node.on('open', function() if l then l:close() end "
  "  l, why = log.open('log', {gate = false}) "
  "  return {type = 'open_ok', why = why} end) "
  "node.on('fill', function(m) for at = m.body.from, m.body.to do l:commit('k', at) end end) "
  "node.on('append', function(m) return {type = 'append_ok', offset = l:append('k', m.body.v)} "
  "end) "
  "node.on('insert', function(m) "
  "  local ok, why = l:insert('k', m.body.at, 'x') "
  "  return {type = 'insert_ok', ok = ok, why = why} end) "
  "node.on('commit', function(m) return {type = 'commit_ok', at = l:commit('k', m.body.at)} end) "
  "node.on('retain', function(m) return {type = 'retain_ok', at = l:retain('k', m.body.at)} end) "
  "for _, verb in ipairs{'sync', 'compact'} do node.on(verb, function(m) "
  "  local ok, why = l[verb](l) return {type = verb .. '_ok', ok = ok, why = why} end) end "
  "node.on('close', function() l:close() return {type = 'close_ok'} end)";

struct fixture {
  struct node_fixture f;
  struct flaky_disk disk;
};

/* Sends a request and checks the immediate reply. */
static void ask(struct fixture *b, const char *request, const char *reply)
{
  char fields[256];
  fixture_ask(&b->f, 1, request);
  (void)snprintf(fields, sizeof fields, "%s,\"in_reply_to\":1", reply);
  assert_reply(&b->f, fields);
}

#define OPEN "\"type\":\"open\""
#define OPENED "\"type\":\"open_ok\""

/* Starts a node that has the disk. */
static void begin(struct fixture *b)
{
  flaky_open(&b->disk, 1);
  fixture_start(&b->f, script);
  flaky_attach(&b->disk, &b->f.world);
  ask(b, OPEN, OPENED);
}

static void end(struct fixture *b)
{
  fixture_stop(&b->f);
  assert_int_equal(b->disk.open_files, 0);
  flaky_close(&b->disk);
}

static int count(void *ctx, const struct log_record *r, struct error *e)
{
  (void)r, (void)e;
  ++*(int *)ctx;
  return 0;
}

/* The file "log" has so many records and nothing else. */
static void assert_records(struct fixture *b, int expected)
{
  struct wal_found found;
  struct error e;
  int records = 0;
  struct slice content = disk_content(&b->disk.disk, SLICE("log"));
  struct disk_file *file = b->disk.disk.files;
  while (strcmp(file->name, "log") != 0)
    file = file->next;
  assert_int_equal(wal_read(&file->file, count, &records, &found, &e), 0);
  assert_int_equal(found.end, content.length);
  assert_int_equal(records, expected);
}

/* Ends the sync that is under way, and gives the node a turn. */
static void end_sync(struct fixture *b)
{
  flaky_pass(&b->disk, FLAKY_SYNC_US);
  assert_nothing_sent(&b->f);
  node_advance(b->f.node);
}

/* The same, and the sync has failed. */
static void fail_sync(struct fixture *b)
{
  b->disk.refused = "end a sync";
  end_sync(b);
  b->disk.refused = NULL;
}

#define APPEND "\"type\":\"append\",\"v\":1"
#define SYNC "\"type\":\"sync\""
#define SYNCED "\"type\":\"sync_ok\",\"ok\":true"
#define COMPACT "\"type\":\"compact\""
#define COMPACTED "\"type\":\"compact_ok\",\"ok\":true"

TEST_WITH(changes_are_in_the_file_at_once, struct fixture *b)
{
  assert_records(b, 0);
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":0");
  assert_records(b, 1);
  ask(b, "\"type\":\"insert\",\"at\":7", "\"type\":\"insert_ok\",\"ok\":true");
  ask(b, "\"type\":\"commit\",\"at\":3", "\"type\":\"commit_ok\",\"at\":3");
  ask(b, "\"type\":\"retain\",\"at\":1", "\"type\":\"retain_ok\",\"at\":1");
  assert_records(b, 4);
  /* Calls that change nothing write nothing. */
  ask(b, "\"type\":\"insert\",\"at\":7", "\"type\":\"insert_ok\",\"ok\":false");
  ask(b, "\"type\":\"commit\",\"at\":3", "\"type\":\"commit_ok\",\"at\":3");
  ask(b, "\"type\":\"retain\",\"at\":0", "\"type\":\"retain_ok\",\"at\":1");
  assert_records(b, 4);
}

/* The node logs the error once, and writes the records as soon as there is space. */
TEST_WITH(a_full_disk, struct fixture *b)
{
  b->disk.refused = "append";
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":0");
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":1");
  assert_log(&b->f, "cannot append; what follows waits in memory");
  for (int i = 0; i < 2; i++)
    ask(b, SYNC, "\"type\":\"sync_ok\",\"why\":\"cannot append\"");
  assert_records(b, 0);
  b->disk.refused = NULL;
  fixture_ask(&b->f, 2, SYNC);
  assert_records(b, 2);
  end_sync(b);
  assert_reply(&b->f, SYNCED ",\"in_reply_to\":2");
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":2");
  assert_records(b, 3);
}

/* After a failed sync, all further syncs fail. */
TEST_WITH(a_sync_that_fails, struct fixture *b)
{
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":0");
  fixture_ask(&b->f, 2, SYNC);
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":1");
  long calls = b->disk.calls;
  fixture_ask(&b->f, 3, SYNC);
  assert_int_equal(b->disk.calls, calls); /* it waits for the first sync */
  fail_sync(b);
  assert_reply(&b->f, "\"type\":\"sync_ok\",\"why\":\"cannot end a sync\",\"in_reply_to\":2");
  assert_reply(&b->f, "\"type\":\"sync_ok\",\"why\":\"cannot end a sync\",\"in_reply_to\":3");
  ask(b, SYNC, "\"type\":\"sync_ok\",\"why\":\"cannot end a sync\"");
  ask(b, COMPACT, "\"type\":\"compact_ok\",\"why\":\"cannot end a sync\"");
  assert_int_equal(b->disk.calls, calls + 1);
}

TEST_WITH(a_sync_that_cannot_begin, struct fixture *b)
{
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":0");
  b->disk.refused = "sync";
  ask(b, SYNC, "\"type\":\"sync_ok\",\"why\":\"cannot sync\"");
  b->disk.refused = NULL;
  fixture_ask(&b->f, 2, SYNC);
  end_sync(b);
  assert_reply(&b->f, SYNCED ",\"in_reply_to\":2");
}

TEST_WITH(a_header_that_cannot_be_written, struct fixture *b)
{
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":0");
  fixture_ask(&b->f, 2, SYNC);
  b->disk.refused = "overwrite";
  end_sync(b);
  assert_reply(&b->f, "\"type\":\"sync_ok\",\"why\":\"cannot overwrite\",\"in_reply_to\":2");
  b->disk.refused = NULL;
  fixture_ask(&b->f, 3, SYNC);
  end_sync(b);
  assert_reply(&b->f, SYNCED ",\"in_reply_to\":3");
}

/* The records are durable, so the sync succeeds. */
TEST_WITH(a_disk_that_is_full_at_the_end_of_a_sync, struct fixture *b)
{
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":0");
  fixture_ask(&b->f, 2, SYNC);
  b->disk.refused = "append";
  end_sync(b);
  assert_reply(&b->f, SYNCED ",\"in_reply_to\":2");
  b->disk.refused = NULL;
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":1");
  assert_records(b, 2);
}

TEST_WITH(a_close_ends_a_sync_and_a_compaction, struct fixture *b)
{
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":0");
  fixture_ask(&b->f, 2, COMPACT);
  fixture_ask(&b->f, 3, SYNC);
  ask(b, "\"type\":\"close\"", "\"type\":\"close_ok\"");
  assert_reply(&b->f, "\"type\":\"compact_ok\",\"why\":\"log is closed\",\"in_reply_to\":2");
  assert_reply(&b->f, "\"type\":\"sync_ok\",\"why\":\"log is closed\",\"in_reply_to\":3");
  assert_int_equal(b->disk.open_files, 0);
  assert_records(b, 1);
}

static void append_and_retain(struct fixture *b)
{
  for (int i = 0; i < 10; i++) {
    char reply[64];
    (void)snprintf(reply, sizeof reply, "\"type\":\"append_ok\",\"offset\":%d", i);
    ask(b, APPEND, reply);
  }
  ask(b, "\"type\":\"commit\",\"at\":8", "\"type\":\"commit_ok\",\"at\":8");
  ask(b, "\"type\":\"retain\",\"at\":7", "\"type\":\"retain_ok\",\"at\":7");
}

TEST_WITH(a_rewrite_drops_old_records, struct fixture *b)
{
  append_and_retain(b);
  assert_records(b, 12);
  fixture_ask(&b->f, 2, COMPACT);
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":10"); /* written to both files */
  fixture_ask(&b->f, 3, SYNC);
  fixture_ask(&b->f, 4, COMPACT);
  end_sync(b);
  assert_nothing_sent(&b->f);
  end_sync(b); /* makes the new name durable */
  assert_reply(&b->f, COMPACTED ",\"in_reply_to\":2");
  assert_reply(&b->f, SYNCED ",\"in_reply_to\":3");
  assert_records(b, 6); /* 4 entries, start and commit */
  end_sync(b);          /* the second rewrite */
  end_sync(b);
  assert_reply(&b->f, COMPACTED ",\"in_reply_to\":4");
  assert_int_equal(b->disk.open_files, 1);
}

/* The log keeps its old file. */
TEST_WITH(a_rewrite_that_fails, struct fixture *b)
{
  append_and_retain(b);
  b->disk.refused = "append";
  ask(b, COMPACT, "\"type\":\"compact_ok\",\"why\":\"cannot append\"");
  b->disk.refused = "sync";
  ask(b, COMPACT, "\"type\":\"compact_ok\",\"why\":\"cannot sync\"");
  b->disk.refused = NULL;
  fixture_ask(&b->f, 2, COMPACT);
  fail_sync(b);
  assert_reply(&b->f, "\"type\":\"compact_ok\",\"why\":\"cannot end a sync\",\"in_reply_to\":2");
  fixture_ask(&b->f, 2, COMPACT);
  b->disk.refused = "rename";
  end_sync(b);
  b->disk.refused = NULL;
  assert_reply(&b->f, "\"type\":\"compact_ok\",\"why\":\"cannot rename\",\"in_reply_to\":2");
  assert_int_equal(b->disk.open_files, 1);
  assert_records(b, 12);
  fixture_ask(&b->f, 3, SYNC);
  end_sync(b);
  assert_reply(&b->f, SYNCED ",\"in_reply_to\":3");
}

TEST_WITH(a_rewrite_that_fails_while_others_append, struct fixture *b)
{
  append_and_retain(b);
  fixture_ask(&b->f, 2, COMPACT);
  b->disk.refused = "end a sync";
  flaky_pass(&b->disk, FLAKY_SYNC_US);
  b->disk.refused = NULL;
  ask(b, APPEND, "\"type\":\"append_ok\",\"offset\":10"); /* in the same turn */
  node_advance(b->f.node);
  assert_reply(&b->f, "\"type\":\"compact_ok\",\"why\":\"cannot end a sync\",\"in_reply_to\":2");
}

/* Commits these offsets, which makes the record of each lower one useless. */
static void fill(struct fixture *b, int from, int to)
{
  char fields[64];
  (void)snprintf(fields, sizeof fields, "\"type\":\"fill\",\"from\":%d,\"to\":%d", from, to);
  fixture_ask(&b->f, 2, fields);
}

/* Fills a log until it begins to rewrite its file. Returns how many offsets that took, from 0. */
static int begin_rewriting(struct fixture *b)
{
  int count = 0;
  begin(b);
  while (disk_content(&b->disk.disk, SLICE("log+new")).data == NULL && count < 20000)
    fill(b, count, count), count++;
  assert_in_range(count, 1000, 19999);
  return count;
}

TEST(old_records_cause_a_rewrite)
{
  struct fixture b;
  char reply[64];
  int count = begin_rewriting(&b);
  end_sync(&b);
  end_sync(&b);
  assert_records(&b, 1);
  ask(&b, OPEN, OPENED);
  (void)snprintf(reply, sizeof reply, "\"type\":\"commit_ok\",\"at\":%d", count - 1);
  ask(&b, "\"type\":\"commit\",\"at\":0", reply);
  end(&b);
}

TEST(a_full_disk_at_the_end_of_a_rewrite)
{
  struct fixture b;
  int count = begin_rewriting(&b);
  b.disk.refused = "append";
  fill(&b, count, count);
  end_sync(&b);
  assert_logged(&b.f, "cannot append; what follows waits in memory");
  b.disk.refused = NULL;
  fixture_ask(&b.f, 2, SYNC);
  end_sync(&b);
  assert_reply(&b.f, SYNCED ",\"in_reply_to\":2");
  assert_records(&b, count + 1);
  end(&b);
}

TEST(a_new_name_that_cannot_be_synced)
{
  struct fixture b;
  int count = begin_rewriting(&b);
  end_sync(&b);
  fail_sync(&b);
  fill(&b, count, count + 3000);
  assert_logged(&b.f, "a sync has failed before");
  ask(&b, SYNC, "\"type\":\"sync_ok\",\"why\":\"cannot end a sync\"");
  end(&b);
}

/* The log does not try again at each change. */
TEST_WITH(a_rewrite_that_cannot_begin, struct fixture *b)
{
  struct error e;
  struct file *taken = b->f.world.open(&b->disk, SLICE("log+new"), &e);
  fill(b, 0, 2499);
  /* Once when it was due, and again 1,000 records later. */
  assert_log(&b->f, "cannot compact: cannot lock log+new: it is in use by this node\n"
                    "cannot compact: cannot lock log+new: it is in use by this node");
  taken->vtable->close(taken);
}

TEST_WITH(files_that_cannot_be_opened, struct fixture *b)
{
  const struct slice other = SLICE("something else, and long enough");
  ask(b, "\"type\":\"close\"", "\"type\":\"close_ok\"");
  assert_int_equal(disk_replace(&b->disk.disk, SLICE("log"), other), 0);
  ask(b, OPEN, OPENED ",\"why\":\"cannot use log: it is not a log\"");
  b->disk.refused = "read";
  ask(b, OPEN, OPENED ",\"why\":\"cannot use log: cannot read\"");
  assert_true(slice_equal(disk_content(&b->disk.disk, SLICE("log")), other));
  b->f.world.open = NULL;
  ask(b, OPEN, OPENED ",\"why\":\"n1 has no file log+new\"");
}

TEST(out_of_memory)
{
  struct fixture b;
  int is_open = 0;
  begin(&b);
  for (long n = 0; !is_open; n++) {
    assert_true(n < 100);
    fake_platform_forget(&b.f.world);
    failing_alloc_after(n);
    fixture_ask(&b.f, 1, OPEN);
    failing_alloc_off();
    struct slice sent = bytes_slice(&b.f.world.sent);
    is_open = slice_contains(sent, OPENED) && !slice_contains(sent, "why");
    assert_true(is_open ? n > 3 : slice_contains(sent, "memory") || sent.length == 0);
    for (int i = 0; i < 2; i++)
      lua_gc(b.f.node->L, LUA_GCCOLLECT);
    assert_in_range(b.disk.open_files, 0, 1); /* the one that the script has */
  }
  fixture_drop(&b.f);
  flaky_close(&b.disk);
}
