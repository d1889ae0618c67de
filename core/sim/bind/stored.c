/* hearsay.stored: reads logs without a node, from a file or from a part of a backup. It takes no
 * lock and changes nothing, so a node may be writing the file meanwhile. */
#include "base/crc32c.h"
#include "bind/log.h"
#include "sim/bind/modules.h"
#include "store/wal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* A range of a file on disk, which the readers of core/store take for a whole file. */
struct range {
  struct file file; /* must be first */
  int fd;
  uint64_t at, bytes;
};

static uint64_t range_length(struct file *f)
{
  return ((struct range *)f)->bytes;
}

/* A node removes the zeros at the end of a log when it stops, so missing bytes count as zeros. */
static int range_read(struct file *f, uint64_t at, char *into, size_t count, struct error *e)
{
  const struct range *r = (struct range *)f;
  size_t done = 0;
  while (done < count) {
    const ssize_t got = pread(r->fd, into + done, count - done, (off_t)(r->at + at + done));
    if (got < 0 && errno != EINTR)
      return error_set(e, "%s", strerror(errno));
    if (got == 0)
      break;
    done += got > 0 ? (size_t)got : 0;
  }
  memset(into + done, 0, count - done);
  return 0;
}

static void range_close(struct file *f)
{
  (void)close(((struct range *)f)->fd);
  free(f);
}

/* Opens the range that the arguments `path, at, bytes` name. Without `bytes` it is the whole file.
 * Returns NULL with `e` filled on failure. Raises for wrong arguments, before it opens anything. */
static struct file *open_range(lua_State *L, struct error *e)
{
  static const struct file_vtable vtable = {
    .length = range_length, .read = range_read, .close = range_close};
  const char *path = luaL_checkstring(L, 1);
  const lua_Integer at = luaL_optinteger(L, 2, 0), bytes = luaL_optinteger(L, 3, -1);
  const int fd = open(path, O_RDONLY | O_CLOEXEC);
  struct stat found;
  struct range *r = fd >= 0 && fstat(fd, &found) == 0 ? malloc(sizeof *r) : nullptr;
  if (r == nullptr) {
    error_set(e, "%s", strerror(errno));
    if (fd >= 0)
      (void)close(fd);
    return nullptr;
  }
  *r = (struct range){.file.vtable = &vtable,
                      .fd = fd,
                      .at = (uint64_t)at,
                      .bytes = (uint64_t)(bytes < 0 ? found.st_size : bytes)};
  return &r->file;
}

/*** Opens a log for reading. Memory holds only its index.
 * @tparam string path
 * @tparam[opt] integer at where the log begins in that file
 * @tparam[opt] integer bytes its length there
 * @return logs of hearsay.log; or nil and why it cannot be read */
static int read_log(lua_State *L)
{
  struct error e;
  struct wal_found found;
  lua_settop(L, 3);
  struct wal *w = log_push_reader(L);
  struct file *f = open_range(L, &e);
  if (f == nullptr || wal_load(w, f, &found, &e) != 0)
    return bind_push_result(L, -1, &e);
  if (found.version != WAL_SEGMENTED)
    return 1;
  error_set(&e, "it has format %d, which only a node can convert. Start the node once",
            WAL_SEGMENTED);
  return bind_push_result(L, -1, &e);
}

static int skip_record(void *, const struct log_record *, struct error *)
{
  return 0;
}

/*** Checks that a log is not damaged. This builds no index, so its memory is constant.
 * @param ... as for `read_log`
 * @return true; or nil and what is wrong */
static int check_log(lua_State *L)
{
  struct error e;
  struct wal_found found;
  struct file *f = open_range(L, &e);
  if (f == nullptr)
    return bind_push_result(L, -1, &e);
  const int result = wal_read(f, skip_record, nullptr, &found, &e);
  range_close(f);
  return bind_push_result(L, result, &e);
}

/*** Extends a CRC32C by some bytes.
 * @tparam integer sum 0 at first
 * @tparam string bytes
 * @treturn integer */
static int checksum(lua_State *L)
{
  const uint32_t sum = (uint32_t)luaL_checkinteger(L, 1);
  const struct slice text = bind_check_slice(L, 2);
  lua_pushinteger(L, crc32c(sum, text.data, text.length));
  return 1;
}

int bind_stored(lua_State *L)
{
  static const luaL_Reg functions[] = {
    {"check_log", check_log}, {"checksum", checksum}, {"read_log", read_log}, {nullptr, nullptr}};
  luaL_requiref(L, "hearsay.log", bind_log, 0); /* registers the type of logs */
  luaL_newlib(L, functions);
  return 1;
}
