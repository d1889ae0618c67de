#include "base/bundle.h"

#include "base/lz.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static const struct bundle_file none[] = {{0}};
static const struct bundle_file *used = none;

void bundle_use(const struct bundle_file *files)
{
  used = files == NULL ? none : files;
}

const struct bundle_file *bundle_files(void)
{
  return used;
}

const struct bundle_file *bundle_find(const char *path)
{
  for (const struct bundle_file *file = used; file->path != NULL; file++)
    if (strcmp(file->path, path) == 0)
      return file;
  return NULL;
}

static FILE *open_unpacked(const struct bundle_file *file)
{
  char *content = malloc(file->size_bytes);
  FILE *stream = content == NULL ? NULL : fmemopen(NULL, file->size_bytes + 1, "w+");
  if (stream != NULL) {
    lz_unpack(file->packed, content, file->size_bytes);
    if (fwrite(content, file->size_bytes, 1, stream) != 1 || fseek(stream, 0, SEEK_SET) != 0) {
      (void)fclose(stream);
      stream = NULL;
    }
  }
  free(content);
  return stream;
}

FILE *bundle_open(const char *path)
{
  if (used->path == NULL || strncmp(path, BUNDLE_ROOT "/", sizeof BUNDLE_ROOT) != 0)
    return fopen(path, "r");
  const struct bundle_file *file = bundle_find(path);
  if (file != NULL)
    return open_unpacked(file);
  errno = ENOENT;
  return NULL;
}
