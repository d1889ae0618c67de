#include "sim/supervisor/files/handles.h"

#include "sim/supervisor/tracee/notes.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

/* Binds `socket` to a temporary file, or creates a FIFO if `socket` is -1. Returns the handle, or
 * -errno. */
static int make(int socket, int number)
{
  char folder[64];
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  uint64_t bits = 0;
  (void)syscall(SYS_getrandom, &bits, sizeof bits, 0); /* mkdtemp would read the clock */
  (void)snprintf(folder, sizeof folder, HANDLES_FOLDERS "%016" PRIx64, bits);
  if (mkdir(folder, 0700) != 0)
    return notes_refuse(errno, "named a Unix socket or a FIFO while the real /tmp is not writable");
  (void)snprintf(name.sun_path, sizeof name.sun_path, "%s/%d", folder, number);
  int handle = socket < 0 ? mkfifo(name.sun_path, 0600)
                          : bind(socket, (const struct sockaddr *)&name, sizeof name);
  if (handle == 0)
    handle = open(name.sun_path, O_PATH | O_CLOEXEC);
  const int result = handle < 0 ? -errno : handle;
  (void)unlink(name.sun_path);
  (void)rmdir(folder);
  return result;
}

int handles_bind(int socket, int number)
{
  return make(socket, number);
}

int handles_make_fifo(void)
{
  return make(-1, 0);
}
