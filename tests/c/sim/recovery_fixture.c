#include "recovery_fixture.h"

#include "unit.h"

#include <stdio.h>

struct bytes *files_get(struct files *f, const char *name)
{
  size_t i = 0;
  while (i < f->count && strcmp(f->names[i], name) != 0)
    i++;
  assert_true(i < FILES_MOST);
  if (i == f->count)
    (void)snprintf(f->names[f->count++], sizeof f->names[0], "%s", name);
  return &f->contents[i];
}

void files_free(struct files *f)
{
  for (size_t i = 0; i < f->count; i++)
    bytes_free(&f->contents[i]);
  f->count = 0;
}

void recovery_begin(struct recovery_fixture *r)
{
  *r = (struct recovery_fixture){0};
  flaky_open(&r->disk, 1);
  fixture_start(&r->node, "");
  flaky_attach(&r->disk, &r->node.world);
}

void recovery_end(struct recovery_fixture *r)
{
  recovery_close(r);
  fixture_drop(&r->node);
  flaky_close(&r->disk);
}

void recovery_put(struct recovery_fixture *r, const struct files *f, uint64_t seed)
{
  recovery_close(r);
  flaky_close(&r->disk);
  flaky_open(&r->disk, seed);
  fake_platform_forget(&r->node.world);
  for (size_t i = 0; i < f->count; i++)
    assert_int_equal(
      disk_replace(&r->disk.disk, slice_of(f->names[i]), bytes_slice(&f->contents[i])), 0);
}

int recovery_try(struct recovery_fixture *r)
{
  recovery_close(r);
  r->log = log_new();
  assert_non_null(r->log);
  if (durable_open(&r->durable, r->node.node, r->log, SLICE("log"), &r->e) == 0)
    return 0;
  recovery_close(r);
  return -1;
}

void recovery_close(struct recovery_fixture *r)
{
  if (r->log != NULL)
    durable_close(&r->durable);
  log_free(r->log);
  r->log = NULL;
  assert_int_equal(r->disk.open_files, 0);
}

struct log_record recovery_change(int number)
{
  static const char *const values[] = {"1", "\"two\"", "[3,3,3]"};
  struct log_record change = {LOG_ENTRY, number, number % 2 == 0 ? SLICE("a") : SLICE("bb"),
                              slice_of(values[number % 3])};
  if (number % 5 == 0)
    return (struct log_record){LOG_COMMIT, number, change.key, SLICE("")};
  if (number % 7 == 0)
    return (struct log_record){LOG_START, number / 2, change.key, SLICE("")};
  return change;
}

int64_t recovery_make(struct log *l, const struct log_record *change)
{
  if (change->kind == LOG_ENTRY)
    return log_insert(l, change->key, change->offset, change->value);
  return (change->kind == LOG_COMMIT ? log_commit : log_trim)(l, change->key, change->offset);
}

void recovery_apply(struct log *l, int from, int to)
{
  for (int number = from; number <= to; number++) {
    struct log_record change = recovery_change(number);
    assert_true(recovery_make(l, &change) > 0);
  }
}

int recovery_has(const struct recovery_fixture *r, int count)
{
  struct log *model = log_new();
  recovery_apply(model, 1, count);
  int is_same = log_key_count(model) == log_key_count(r->log);
  for (int i = 0; i < 2; i++) {
    struct slice key = recovery_change(i + 1).key;
    struct log_key a = log_key(model, key), b = log_key(r->log, key);
    const struct log_query all = {0, INT64_MAX, SIZE_MAX, SIZE_MAX};
    struct bytes texts[2] = {{0}};
    struct entries_range wanted, found;
    assert_int_equal(log_read(model, key, all, &texts[0], &wanted), 0);
    assert_int_equal(log_read(r->log, key, all, &texts[1], &found), 0);
    is_same &=
      a.start == b.start && a.committed == b.committed && slice_equal(wanted.text, found.text);
    bytes_free(&texts[0]);
    bytes_free(&texts[1]);
  }
  log_free(model);
  return is_same;
}

/* How many files have a name that does not begin with `except`. */
static size_t count_files(const struct recovery_fixture *r, const char *except)
{
  size_t count = 0;
  for (const struct disk_file *f = r->disk.disk.files; f != NULL; f = f->next)
    count += f->name[0] != '\0' && strstr(f->name, except) != f->name;
  return count;
}

void assert_files(const struct recovery_fixture *r, const struct files *f)
{
  assert_int_equal(count_files(r, "-"), f->count);
  for (size_t i = 0; i < f->count; i++)
    assert_slice_equal(disk_content(&r->disk.disk, slice_of(f->names[i])),
                       bytes_slice(&f->contents[i]));
}

void assert_refused(struct recovery_fixture *r, const struct files *f, const char *why)
{
  recovery_put(r, f, 1);
  assert_int_equal(recovery_try(r), -1);
  if (strstr(r->e.text, why) == NULL)
    fail_msg("expected \"%s\" in: %s", why, r->e.text);
  assert_files(r, f);
}

void assert_kept(struct recovery_fixture *r, struct slice tail)
{
  char text[128];
  assert_slice_equal(disk_content(&r->disk.disk, SLICE("log+cut1")), tail);
  (void)snprintf(text, sizeof text,
                 "log: cut off %zu bytes that look like a torn write; they are kept in log+cut1",
                 tail.length);
  assert_true(slice_contains(bytes_slice(&r->node.world.log), text));
}

void assert_survives_each_step(struct recovery_fixture *r, const struct files *f, int count)
{
  for (int flaw = FLAW_KILL; flaw <= FLAW_FOR_GOOD; flaw++)
    for (uint64_t seed = 0; seed < 16; seed++) {
      int is_hit = 1;
      for (long at = 1; is_hit; at++) {
        recovery_put(r, f, seed);
        r->disk.flaw = (enum flaw)flaw;
        r->disk.at = at;
        const int is_open = recovery_try(r) == 0;
        is_hit = r->disk.calls >= at;
        r->disk.flaw = FLAW_NONE;
        assert_true(!is_open || recovery_has(r, count));
        recovery_close(r);
        if (seed > 0) /* else only the process has ended */
          flaky_crash(&r->disk);
        for (int life = 0; life < 2; life++) {
          if (recovery_try(r) != 0)
            fail_msg("flaw %d, call %ld, seed %d: %s", flaw, at, (int)seed, r->e.text);
          assert_true(recovery_has(r, count));
          const int has_damaged = disk_content(&r->disk.disk, SLICE("log+damaged1")).data != NULL;
          assert_int_equal(count_files(r, "log+cut"), 1 + has_damaged);
          recovery_close(r);
          flaky_crash(&r->disk);
        }
      }
    }
}
