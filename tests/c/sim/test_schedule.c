#include "unit.h"

#include "sim/schedule.h"

/* Records the names of the events that ran. */
struct record {
  struct schedule s;
  int64_t start_us;
  char text[64];
  size_t length;
};

struct named {
  struct event event; /* must be first */
  char name;
  int64_t again_us; /* period; negative: runs once */
  struct record *record;
};

static void note(struct event *self)
{
  struct named *e = (struct named *)self;
  struct record *r = e->record;
  if (r->length < sizeof r->text - 1)
    r->text[r->length++] = e->name;
  if (e->again_us >= 0)
    schedule_at(&r->s, self, r->s.now_us + e->again_us);
}

static struct named named(char name, int64_t again_us)
{
  return (struct named){.event = {.run = note}, .name = name, .again_us = again_us};
}

static void begin(struct record *r)
{
  *r = (struct record){.length = 0};
  schedule_init(&r->s);
  r->start_us = r->s.now_us;
}

/* Schedules an event, in time since the start. */
static void put(struct record *r, struct named *e, int64_t after_us)
{
  e->record = r;
  schedule_at(&r->s, &e->event, r->start_us + after_us);
}

/* Runs all events due by then, and checks their names and the clock. */
static void assert_runs(struct record *r, int64_t until_us, const char *names)
{
  enum schedule_result result;
  int64_t before_us = r->s.now_us;
  until_us += r->start_us;
  r->length = 0;
  while ((result = schedule_step(&r->s, until_us)) == SCHEDULE_MORE) {
  }
  assert_int_equal(result, SCHEDULE_IDLE);
  r->text[r->length] = '\0';
  assert_string_equal(r->text, names);
  assert_true(r->s.now_us == (until_us > before_us ? until_us : before_us));
}

TEST(events_run_in_order_of_time_and_then_of_the_calls)
{
  struct record r;
  struct named a = named('a', -1), b = named('b', -1), c = named('c', -1), d = named('d', 10);
  begin(&r);
  assert_true(r.start_us > 0);
  put(&r, &a, 30);
  put(&r, &b, 10);
  put(&r, &c, 20);
  put(&r, &d, 10);
  assert_runs(&r, 9, "");
  assert_runs(&r, 20, "bdcd");
  assert_runs(&r, 45, "add");
  assert_runs(&r, 0, "");
  put(&r, &a, 45);
  put(&r, &b, INT64_MIN / 2); /* runs now, after other events of now */
  assert_runs(&r, 45, "ab");
}

TEST(an_event_moves_and_goes)
{
  struct record r;
  struct named a = named('a', -1), b = named('b', -1), c = named('c', -1);
  begin(&r);
  put(&r, &a, 10);
  put(&r, &b, 20);
  put(&r, &a, 20); /* behind b */
  put(&r, &c, 90);
  put(&r, &c, 5);
  assert_runs(&r, 100, "cba");
  put(&r, &a, 200);
  put(&r, &b, 200);
  schedule_cancel(&r.s, &a.event);
  schedule_cancel(&r.s, &a.event);
  schedule_cancel(&r.s, &c.event); /* has run already */
  assert_runs(&r, 300, "b");
  put(&r, &a, 400);
  assert_runs(&r, 400, "a");
}

TEST(time_that_stands_still_is_noticed)
{
  struct record r;
  struct named a = named('a', 0);
  enum schedule_result result;
  begin(&r);
  put(&r, &a, 0);
  for (int instant = 0; instant < 3; instant++) { /* the count begins anew when time moves */
    a.again_us = 0;
    for (int i = 0; i < 600000; i++)
      assert_int_equal(schedule_step(&r.s, INT64_MAX), SCHEDULE_MORE);
    a.again_us = 1;
    assert_int_equal(schedule_step(&r.s, INT64_MAX), SCHEDULE_MORE);
  }
  a.again_us = 0;
  int count = 0;
  while ((result = schedule_step(&r.s, INT64_MAX)) == SCHEDULE_MORE)
    count++;
  assert_int_equal(result, SCHEDULE_LIVELOCK);
  assert_in_range(count, 1000000, 1000001);
  assert_int_equal(schedule_step(&r.s, INT64_MAX), SCHEDULE_LIVELOCK);
}
