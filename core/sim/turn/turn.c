#include "sim/turn/turn.h"

#include "sim/turn/ending.h"

#include <stddef.h>

struct named {
  const char *name;
  long value;
};

#define HEAD(field) #field, offsetof(struct turn_head, field)
#define ANSWER(field) #field, offsetof(struct turn_answer, field)
#define CODE(constant) #constant, constant

/* These tables list only the fields and constants that the WebAssembly engine uses. */
static const struct named head[] = {{"bytes", sizeof(struct turn_head)},
                                    {HEAD(todo)},
                                    {HEAD(now_ns)},
                                    {HEAD(wall_ns)},
                                    {HEAD(seed)},
                                    {HEAD(sync_ns)},
                                    {HEAD(is_inspected)},
                                    {HEAD(rule_bytes)},
                                    {HEAD(damage.kind)},
                                    {HEAD(damage.mask)},
                                    {HEAD(damage.file)},
                                    {HEAD(damage.place)},
                                    {nullptr, 0}};

static const struct named answer[] = {{"bytes", sizeof(struct turn_answer)},
                                      {ANSWER(wake_ns)},
                                      {ANSWER(status)},
                                      {ANSWER(out_bytes)},
                                      {ANSWER(err_bytes)},
                                      {ANSWER(lost_writes)},
                                      {ANSWER(clock_readings)},
                                      {ANSWER(wall_readings)},
                                      {ANSWER(unread_bytes)},
                                      {ANSWER(is_busy)},
                                      {nullptr, 0}};

static const struct named codes[] = {{CODE(TURN_START)},
                                     {CODE(TURN_KILL)},
                                     {CODE(TURN_POWER_OFF)},
                                     {CODE(TURN_ZERO_TAIL)},
                                     {CODE(TURN_DAMAGE)},
                                     {CODE(TURN_DUMP)},
                                     {CODE(TURN_RUNS)},
                                     {CODE(TURN_NOTE_ZERO_TAIL)},
                                     {CODE(TURN_NOTE_DISK)},
                                     {CODE(TURN_NOTE_DAMAGE)},
                                     {CODE(TURN_NOTE_DISK_STEP)},
                                     {CODE(TURN_NOTE_DUMP_FAILED)},
                                     {CODE(TURN_NOTE_SYNC)},
                                     {CODE(TURN_NOTE_LOST_WRITES)},
                                     {CODE(TURN_NOTE_LOST_NAME)},
                                     {CODE(TURN_NOTE_LOST_REMOVAL)},
                                     {CODE(TURN_UNFINISHED_BYTES)},
                                     {CODE(TURN_CODE_FOLLOWS)},
                                     {CODE(ENDING_ENDLESS_LOOP)},
                                     {CODE(DISK_OVERWRITE)},
                                     {CODE(DISK_APPEND)},
                                     {CODE(DISK_TRUNCATE)},
                                     {CODE(DISK_SYNC)},
                                     {CODE(DISK_RENAME)},
                                     {CODE(DISK_WORKS)},
                                     {CODE(DISK_WATCHED)},
                                     {CODE(DISK_FULL)},
                                     {CODE(DISK_FAILS)},
                                     {CODE(DISK_HANGS)},
                                     {CODE(DISK_FLIP_BIT)},
                                     {CODE(DISK_REPAIR)},
                                     {nullptr, 0}};

static int append_object(struct bytes *to, char before, const char *key, const struct named *all)
{
  if (bytes_format(to, "%c\"%s\":", before, key) != 0)
    return -1;
  for (const struct named *n = all; n->name != nullptr; n++)
    if (bytes_format(to, "%c\"%s\":%ld", n == all ? '{' : ',', n->name, n->value) != 0)
      return -1;
  return bytes_append_byte(to, '}');
}

int turn_describe(struct bytes *to)
{
  if (append_object(to, '{', "head", head) != 0 || append_object(to, ',', "answer", answer) != 0 ||
      append_object(to, ',', "codes", codes) != 0)
    return -1;
  return bytes_append_byte(to, '}');
}
