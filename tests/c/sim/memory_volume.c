#include "memory_volume.h"

#include "unit.h"

#include <stdlib.h>

struct renaming {
  struct volume_name name;
  struct memory_file *file;
  int had_name;
};

static struct memory_file *file_of(struct volume_file *f)
{
  return (struct memory_file *)f;
}

static struct volume_file *next_file(struct volume *v, struct volume_file *f)
{
  struct memory_file *all = ((struct memory_volume *)v)->files;
  struct memory_file *next = f != NULL ? file_of(f) + 1 : all;
  return next < all + MEMORY_FILES ? &next->state : NULL;
}

static const char *path_of(struct volume_file *f)
{
  return file_of(f)->has_name ? file_of(f)->path : NULL;
}

static int64_t size_of(struct volume_file *f)
{
  return file_of(f)->size;
}

static void resize(struct volume_file *f, int64_t size)
{
  assert_in_range(size, 0, MEMORY_FILE_BYTES);
  memset(file_of(f)->bytes + size, 0, (size_t)(MEMORY_FILE_BYTES - size));
  file_of(f)->size = size;
}

static void read_bytes(struct volume_file *f, int64_t at, char *bytes, size_t count)
{
  assert_true(at + (int64_t)count <= size_of(f));
  memcpy(bytes, file_of(f)->bytes + at, count);
}

static void write_bytes(struct volume_file *f, int64_t at, const char *bytes, size_t count)
{
  assert_true(at + (int64_t)count <= size_of(f));
  if (bytes != NULL)
    memcpy(file_of(f)->bytes + at, bytes, count);
  else
    memset(file_of(f)->bytes + at, 0, count);
}

static int64_t find_data(struct volume_file *f, int64_t at, int64_t *hole)
{
  *hole = size_of(f);
  return at < *hole ? at : -1;
}

static void end_name(struct volume_name *n, bool is_durable)
{
  struct renaming *r = (struct renaming *)n;
  if (!is_durable)
    r->file->has_name = r->had_name;
  free(r);
}

static void flag_open_files(struct volume_file *f, unsigned error)
{
  for (int i = 0; f != NULL && i < 2; i++)
    file_of(f)->errors[i] |= error;
}

void memory_begin(struct memory_volume *m)
{
  static const char *const paths[] = {"/data/a", "/data/b", "/data/c"};
  static const struct volume_host host = {.next = next_file,
                                          .path = path_of,
                                          .size = size_of,
                                          .resize = resize,
                                          .read = read_bytes,
                                          .write = write_bytes,
                                          .find_data = find_data,
                                          .end_name = end_name,
                                          .flag_open_files = flag_open_files};
  memset(m, 0, sizeof *m);
  m->volume.host = &host;
  for (int i = 0; i < MEMORY_FILES; i++) {
    m->files[i].path = paths[i];
    memory_name(m, i, 1);
  }
  volume_commit(&m->volume);
}

void memory_end(struct memory_volume *m)
{
  volume_reset(&m->volume);
  for (int i = 0; i < MEMORY_FILES; i++)
    volume_free_file(&m->volume, &m->files[i].state);
}

void memory_write(struct memory_volume *m, int file, int64_t at, int64_t count, char letter)
{
  struct memory_file *f = &m->files[file];
  assert_int_equal(volume_write(&m->volume, &f->state, f->size, at, count), 0);
  if (at + count > f->size)
    resize(&f->state, at + count);
  memset(f->bytes + at, letter, (size_t)count);
}

void memory_resize(struct memory_volume *m, int file, int64_t size)
{
  struct memory_file *f = &m->files[file];
  assert_int_equal(volume_resize(&m->volume, &f->state, f->size, size), 0);
  resize(&f->state, size);
}

void memory_name(struct memory_volume *m, int file, int has_name)
{
  struct memory_file *f = &m->files[file];
  struct renaming *r = malloc(sizeof *r);
  assert_non_null(r);
  *r = (struct renaming){.file = f, .had_name = f->has_name};
  volume_rename(&m->volume, &r->name, has_name ? NULL : &f->state, has_name ? &f->state : NULL, 0);
  f->has_name = has_name;
}

int memory_sync(struct memory_volume *m, int file, enum volume_scope scope, int fails)
{
  struct memory_file *f = &m->files[file];
  struct volume_sync s = {
    .scope = scope, .file = scope <= VOLUME_FILE ? &f->state : NULL, .end = INT64_MAX};
  volume_begin_sync(&m->volume, &s);
  if (fails)
    volume_fail_sync(&m->volume, &s, &f->state);
  return volume_end_sync(&m->volume, &s, &f->errors[0]);
}

const char *memory_pages(const struct memory_volume *m, int file)
{
  static char text[MEMORY_FILE_BYTES / VOLUME_PAGE + 1];
  const struct memory_file *f = &m->files[file];
  memset(text, 0, sizeof text);
  for (int64_t at = 0; at < f->size; at += VOLUME_PAGE)
    text[at / VOLUME_PAGE] = (char)(f->bytes[at] != 0 ? f->bytes[at] : '.');
  return text;
}
