#include "sim/images.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

struct image {
  struct image *next;
  int fd;
  size_t key_length;
  char key[];
};

static struct image *images;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static int find(struct slice key)
{
  for (const struct image *i = images; i != nullptr; i = i->next)
    if (slice_equal(key, (struct slice){i->key, i->key_length}))
      return i->fd;
  return -1;
}

static int add(struct slice key, int fd)
{
  struct image *i = malloc(sizeof *i + key.length);
  if (i == nullptr)
    return -1;
  *i = (struct image){images, fcntl(fd, F_DUPFD_CLOEXEC, 0), key.length};
  if (i->fd < 0) {
    free(i);
    return -1;
  }
  memcpy(i->key, key.data, key.length);
  images = i;
  return 0;
}

int images_find(struct slice key)
{
  (void)pthread_mutex_lock(&lock);
  const int fd = find(key);
  (void)pthread_mutex_unlock(&lock);
  return fd;
}

int images_keep(struct slice key, int fd)
{
  (void)pthread_mutex_lock(&lock);
  const int result = find(key) >= 0 ? 0 : add(key, fd);
  (void)pthread_mutex_unlock(&lock);
  return result;
}

void images_forget(void)
{
  (void)pthread_mutex_lock(&lock);
  while (images != nullptr) {
    struct image *i = images;
    images = i->next;
    (void)close(i->fd);
    free(i);
  }
  (void)pthread_mutex_unlock(&lock);
}
