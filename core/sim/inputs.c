/* The record is a hash table that only grows, so the threads that run seeds in parallel can add to
 * it without a lock. */
#include "sim/inputs.h"

#include "base/stamp.h"
#include "script/chunks.h"

#include <stdatomic.h>
#include <stdlib.h>

enum { SLOTS = 1 << 15, MAX_PROBES = 200 };

struct input {
  int64_t stamp;
  _Atomic bool is_ignored;
  _Atomic bool has_changed; /* stays set, even if a newly created file is removed again */
  char path[];
};

static struct input *_Atomic slots[SLOTS];

static int64_t stamp_of(const char *path)
{
  struct stat s;
  return stat(path, &s) == 0 && S_ISREG(s.st_mode) ? stamp_of_content(&s) : 0;
}

/* Stores a new entry for `path` in an empty slot. Does nothing if another thread fills the slot
 * first, or on out of memory. */
static void fill(size_t slot, const char *path)
{
  struct input *none = nullptr, *input = calloc(1, sizeof *input + strlen(path) + 1);
  if (input == nullptr)
    return;
  memcpy(input->path, path, strlen(path) + 1);
  input->stamp = stamp_of(path);
  if (!atomic_compare_exchange_strong(&slots[slot], &none, input))
    free(input);
}

/* Returns the entry of `path`, adding it if needed. Returns NULL if the table or the memory is
 * full. */
static struct input *find_or_add(const char *path)
{
  const uint64_t hash = hash_bytes(path, strlen(path), 0);
  for (size_t probe = 0; probe < MAX_PROBES; probe++) {
    const size_t slot = (hash + probe) % SLOTS;
    if (slots[slot] == nullptr)
      fill(slot, path);
    struct input *input = slots[slot];
    if (input == nullptr || strcmp(input->path, path) == 0)
      return input;
  }
  return nullptr;
}

void inputs_begin(void)
{
  for (size_t slot = 0; slot < SLOTS; slot++)
    if (slots[slot] != nullptr)
      free(atomic_exchange(&slots[slot], nullptr));
  chunks_on_look(inputs_note);
}

void inputs_note(const char *path)
{
  (void)find_or_add(path);
}

void inputs_ignore(const char *path)
{
  struct input *input = find_or_add(path);
  if (input != nullptr)
    input->is_ignored = true;
}

static bool is_wanted(struct input *input, int only_changed)
{
  if (input == nullptr || input->is_ignored)
    return false;
  if (only_changed && stamp_of(input->path) != input->stamp)
    input->has_changed = true;
  return !only_changed || input->has_changed;
}

bool inputs_have_changed(void)
{
  for (size_t slot = 0; slot < SLOTS; slot++)
    if (is_wanted(slots[slot], 1))
      return true;
  return false;
}

int inputs_list(struct bytes *paths, int only_changed)
{
  for (size_t slot = 0; slot < SLOTS; slot++) {
    struct input *input = slots[slot];
    if (is_wanted(input, only_changed) &&
        bytes_append(paths, input->path, strlen(input->path) + 1) != 0)
      return -1;
  }
  return 0;
}
