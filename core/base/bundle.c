#include "base/bundle.h"

#include "base/lz.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static const struct bundle_file none[] = {{}};
static const struct bundle_file *used = none;
static size_t used_count;

void bundle_use(const struct bundle_file *files)
{
  used = files == nullptr ? none : files;
  for (used_count = 0; used[used_count].path != nullptr;)
    used_count++;
}

const struct bundle_file *bundle_files(void)
{
  return used;
}

static int compare_with_file(const void *path, const void *file)
{
  return strcmp(path, ((const struct bundle_file *)file)->path);
}

const struct bundle_file *bundle_find(const char *path)
{
  return bsearch(path, used, used_count, sizeof *used, compare_with_file);
}

static FILE *open_unpacked(const struct bundle_file *file)
{
  char *content = malloc(file->size_bytes);
  FILE *stream = content == nullptr ? nullptr : fmemopen(nullptr, file->size_bytes + 1, "w+");
  if (stream != nullptr) {
    lz_unpack(file->packed, content, file->size_bytes);
    if (fwrite(content, file->size_bytes, 1, stream) != 1 || fseek(stream, 0, SEEK_SET) != 0) {
      (void)fclose(stream);
      stream = nullptr;
    }
  }
  free(content);
  return stream;
}

FILE *bundle_open(const char *path)
{
  if (used->path == nullptr || strncmp(path, BUNDLE_ROOT "/", sizeof BUNDLE_ROOT) != 0)
    return fopen(path, "r");
  const struct bundle_file *file = bundle_find(path);
  if (file != nullptr)
    return open_unpacked(file);
  errno = ENOENT;
  return nullptr;
}

int bundle_read(const char *path, struct bytes *content)
{
  char block[4096];
  FILE *file = bundle_open(path);
  if (file == nullptr)
    return -1;
  int result = 0;
  while (result == 0 && !feof(file)) {
    size_t count = fread(block, 1, sizeof block, file);
    result = ferror(file) ? -1 : bytes_append(content, block, count);
  }
  return fclose(file) != 0 ? -1 : result;
}
