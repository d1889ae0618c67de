/* Reads and writes: what each kind of descriptor needs. */
#include "supervisor/files/files.h"

#include "supervisor/files/buffers.h"
#include "supervisor/files/streams.h"
#include "supervisor/files/usage.h"
#include "supervisor/scheduler/descriptors.h"
#include "supervisor/scheduler/shortcuts.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

enum { MAX_OUTPUT_BYTES = 64 << 20, MAX_LOGGED_BYTES = 64 << 10 };

/* The kernel fails these at once on a descriptor of the wrong kind. */
static int is_misplaced(const struct thread *t, const struct stat *file)
{
  switch (t->number) {
  case SYS_sendto:
  case SYS_sendmsg:
  case SYS_recvfrom:
  case SYS_recvmsg:
    return !S_ISSOCK(file->st_mode);
  case SYS_pwrite64:
  case SYS_pwritev:
    return !S_ISREG(file->st_mode);
  case SYS_preadv2:
  case SYS_pwritev2:
    return !S_ISREG(file->st_mode) && t->args[3] != -1;
  default:
    return 0;
  }
}

/* --- reading ------------------------------------------------------------ */

static long read_random(const struct thread *t)
{
  struct buffers b;
  const int error = buffers_of_call(t, &b);
  for (int i = 0; error == 0 && i < b.count; i++)
    if (tracee_randomize(t, (long)b.parts[i].iov_base, b.parts[i].iov_len) < 0)
      return -EFAULT;
  return error != 0 ? error : (long)b.total;
}

static long read_signals(struct thread *t, int copy, uint64_t mask)
{
  struct buffers b;
  const int error = buffers_of_call(t, &b);
  if (error != 0 || b.count == 0)
    return error;
  const long result = signal_fds_read(t, mask, (long)b.parts[0].iov_base, b.parts[0].iov_len);
  return result == -EAGAIN && streams_may_wait(t, copy) ? wait_or(t, 0, CALL_RESTART) : result;
}

long call_read(struct thread *t)
{
  struct stat file;
  uint64_t mask;
  const int copy = descriptors_watch(t, (int)t->args[0], POLLIN);
  if (copy < 0 || fstat(copy, &file) != 0 || is_misplaced(t, &file))
    return CALL_KERNEL;
  if (S_ISREG(file.st_mode)) {
    struct content *own = tree_content_of(&file);
    if (own != NULL && S_ISDIR(own->mode))
      return -EISDIR;
    if (own != NULL)
      usage_note_read(own);
    return CALL_KERNEL;
  }
  if (S_ISCHR(file.st_mode) && (file.st_rdev == makedev(1, 8) || file.st_rdev == makedev(1, 9)))
    return read_random(t);
  if (S_ISFIFO(file.st_mode) && file.st_ino == node.input_inode)
    node.has_read_input = 1;
  if (signal_fds_has(t, (int)t->args[0], &mask))
    return read_signals(t, copy, mask);
  if (S_ISFIFO(file.st_mode))
    shortcuts_allow_reads(t, copy);
  return streams_read(t, copy, S_ISSOCK(file.st_mode));
}

/* --- writing ------------------------------------------------------------ */

int transfer_stream_of(const struct stat *file)
{
  for (int i = 0; i < 2; i++)
    if (S_ISFIFO(file->st_mode) && file->st_ino == node.output_inodes[i])
      return i;
  return -1;
}

char *transfer_extend_output(int stream, size_t count)
{
  struct bytes *to = &node.output[stream];
  if (count > MAX_OUTPUT_BYTES || to->length + count > MAX_OUTPUT_BYTES) {
    to->length = 0;
    node_fail(ENDING_LONG_LINE, "wrote more than %d MiB at once, or without a newline",
              MAX_OUTPUT_BYTES >> 20);
  }
  return node_extend(to, count);
}

static long take_output(const struct thread *t, int stream)
{
  struct buffers b;
  if (t->number == SYS_write && (int)t->args[0] == stream + 1) {
    t->process->plain_streams |= 2 << stream;
    shortcuts_offer(t);
  }
  const int error = buffers_of_call(t, &b);
  const size_t before = node.output[stream].length;
  for (int i = 0; error == 0 && i < b.count; i++) {
    const struct iovec part = b.parts[i];
    if (tracee_peek(t, (long)part.iov_base, transfer_extend_output(stream, part.iov_len),
                    part.iov_len) != 0) {
      node.output[stream].length = before;
      return -EFAULT;
    }
  }
  return error != 0 ? error : (long)b.total;
}

/* A log file is gone after the run, so its text goes to stderr too. It ends with a newline there,
 * since stderr may have statements of the program. */
static void copy_to_stderr(const struct thread *t)
{
  static char text[MAX_LOGGED_BYTES];
  struct buffers b;
  if (buffers_of_call(t, &b) != 0 || b.total > sizeof text || buffers_gather(t, &b, text) != 0)
    return;
  const size_t length = b.total;
  if (length == 0 || memchr(text, '\0', length) != NULL)
    return;
  memcpy(transfer_extend_output(1, length), text, length);
  if (text[length - 1] != '\n')
    *transfer_extend_output(1, 1) = '\n';
}

static long write_file(struct thread *t, int copy, const struct stat *file)
{
  const long result = storage_write(t, copy, file);
  const struct content *own = tree_content_of(file);
  if (own != NULL && own->is_log)
    copy_to_stderr(t);
  return result;
}

long call_write(struct thread *t)
{
  struct stat file;
  if (t->sync_mark != 0)
    return storage_await_sync(t);
  const int copy = descriptors_watch(t, (int)t->args[0], POLLOUT);
  if (copy < 0 || fstat(copy, &file) != 0 || is_misplaced(t, &file) || S_ISCHR(file.st_mode))
    return CALL_KERNEL;
  if (S_ISREG(file.st_mode))
    return write_file(t, copy, &file);
  if (transfer_stream_of(&file) >= 0) {
    t->spins = 0;
    return take_output(t, transfer_stream_of(&file));
  }
  const int error = S_ISSOCK(file.st_mode) ? sockets_check_send(t) : 0;
  return error != 0 ? error : streams_write(t, copy, S_ISSOCK(file.st_mode));
}

/* The call may close stdout or stderr, or a descriptor with quick reads. They take no shortcut any more. */
long call_close(struct thread *t)
{
  const int fd = t->number == SYS_close ? (int)t->args[0] : -1;
  if (fd <= STDERR_FILENO)
    t->process->plain_streams = 0;
  shortcuts_forget_fd(t->process, fd);
  return CALL_KERNEL;
}
