#include "sim/supervisor/tracee/notes.h"

#include "base/hash.h"

#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <strings.h>

enum { TEXT_BYTES = 300, CLUE_BYTES = 100, MAX_OF_A_KIND = 1000 };

static struct bytes notes;
static struct map told;           /* the notes that notes_add_once has added, by their hashes */
static int counts[UCHAR_MAX + 1]; /* the number of those notes, for each kind */

static struct bytes at_start; /* the refusals before the first input; each ends with a zero */

static struct {
  char text[TEXT_BYTES], clue[CLUE_BYTES];
} declined; /* the latest silent refusal */

void notes_reset(void)
{
  map_free(&told);
  memset(counts, 0, sizeof counts);
  notes_restart();
}

void notes_restart(void)
{
  declined.clue[0] = '\0';
  at_start.length = 0;
}

static uint64_t key_of(enum turn_note kind, const char *text)
{
  return hash_bytes(text, strlen(text), kind);
}

/* This also runs after a failure, so running out of memory only costs the note. */
void notes_add(enum turn_note kind, const char *text)
{
  const size_t length = strlen(text);
  if (bytes_reserve(&notes, length + 2) != 0)
    return;
  notes.data[notes.length++] = (char)kind;
  for (size_t i = 0; i <= length; i++)
    notes.data[notes.length++] = (char)(text[i] == '\n' ? '?' : text[i]);
}

void notes_add_once(enum turn_note kind, const char *text)
{
  const uint64_t key = key_of(kind, text);
  if (counts[kind] == MAX_OF_A_KIND || map_get(&told, key) != nullptr ||
      map_set(&told, key, &told) != 0)
    return;
  counts[kind]++;
  notes_add(kind, text);
}

int notes_refuse(int error, const char *format, ...)
{
  char deed[TEXT_BYTES];
  va_list args;
  va_start(args, format);
  (void)vsnprintf(deed, sizeof deed, format, args);
  va_end(args);
  const int before = counts[TURN_NOTE_REFUSAL];
  notes_add_once(TURN_NOTE_REFUSAL, deed);
  if (counts[TURN_NOTE_REFUSAL] > before && error != 0 && !node.has_read_input && !node.is_server)
    (void)bytes_append_slice(&at_start, (struct slice){.data = deed, .length = strlen(deed) + 1});
  return -error;
}

/* The withdrawn refusals are removed from `told`, so that they cause a new warning if they
 * recur. */
void notes_reads_input(void)
{
  node.has_read_input = true;
  for (size_t at = 0; at < at_start.length; at += strlen(at_start.data + at) + 1) {
    notes_add(TURN_NOTE_SURVIVED, at_start.data + at);
    (void)map_remove(&told, key_of(TURN_NOTE_REFUSAL, at_start.data + at));
    counts[TURN_NOTE_REFUSAL]--;
  }
  at_start.length = 0;
}

int notes_decline(int error, const char *clue, const char *format, ...)
{
  va_list args;
  va_start(args, format);
  (void)vsnprintf(declined.text, sizeof declined.text, format, args);
  va_end(args);
  (void)snprintf(declined.clue, sizeof declined.clue, "%s", clue);
  return -error;
}

void notes_explain_end(struct slice last_words)
{
  const size_t length = strlen(declined.clue);
  for (size_t at = 0; length > 0 && at + length <= last_words.length; at++)
    if (strncasecmp(last_words.data + at, declined.clue, length) == 0) {
      notes_add_once(TURN_NOTE_REFUSAL, declined.text);
      return;
    }
}

int notes_move(struct bytes *to)
{
  const int result = bytes_append_slice(to, bytes_slice(&notes));
  notes.length = 0;
  return result;
}
