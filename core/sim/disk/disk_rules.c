#include "sim/disk/disk_rules.h"

enum { DIGITS = 2 };

/* Returns whether the pattern matches the whole path. After a mismatch, it backtracks and lets the
 * last star match one more character. */
static bool matches_whole(const char *pattern, const char *path)
{
  const char *after_star = nullptr, *star_end = nullptr;
  while (*path != '\0') {
    if (*pattern == '*') {
      after_star = ++pattern;
      star_end = path;
    } else if (*pattern == *path) {
      pattern++;
      path++;
    } else if (after_star != nullptr && *star_end != '/') {
      pattern = after_star;
      path = ++star_end;
    } else {
      return false;
    }
  }
  return pattern[strspn(pattern, "*")] == '\0';
}

bool disk_matches(const char *pattern, const char *path)
{
  if (*pattern == '\0')
    return true;
  for (const char *name = path; *name != '\0'; name++)
    if ((name == path || name[-1] == '/') && matches_whole(pattern, name))
      return true;
  return false;
}

static size_t length_of(const char *rule)
{
  return strlen(rule) + 1;
}

enum disk_outcome disk_look_up(struct slice rules, enum disk_call call, const char *path)
{
  int found = DISK_WORKS;
  for (size_t at = 0; at < rules.length; at += length_of(rules.data + at)) {
    const char *rule = rules.data + at;
    const int outcome = rule[1] - '0';
    if (rule[0] - '0' == (int)call && outcome != DISK_FULL && outcome > found &&
        disk_matches(rule + DIGITS, path))
      found = outcome;
  }
  return (enum disk_outcome)found;
}

bool disk_is_full(struct slice rules)
{
  for (size_t at = 0; at < rules.length; at += length_of(rules.data + at))
    if (rules.data[at + 1] - '0' == DISK_FULL)
      return true;
  return false;
}

int disk_set_rule(struct bytes *rules, enum disk_call call, enum disk_outcome outcome,
                  const char *pattern)
{
  if (bytes_reserve(rules, DIGITS + length_of(pattern)) != 0)
    return -1;
  for (size_t at = 0; at < rules->length; at += length_of(rules->data + at)) {
    char *rule = rules->data + at;
    if (rule[0] - '0' == (int)call && strcmp(rule + DIGITS, pattern) == 0) {
      rules->length -= length_of(rule);
      memmove(rule, rule + length_of(rule), rules->length - at);
      break;
    }
  }
  if (outcome == DISK_WORKS)
    return 0;
  (void)bytes_append(rules, (char[]){(char)('0' + call), (char)('0' + outcome)}, DIGITS);
  return bytes_append(rules, pattern, length_of(pattern));
}
