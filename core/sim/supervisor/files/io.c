/* Reads and writes: what each kind of descriptor needs. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/streams.h"
#include "sim/supervisor/files/usage.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

enum { MAX_OUTPUT_BYTES = 64 << 20, MAX_LOGGED_BYTES = 64 << 10 };

/* --- reading ------------------------------------------------------------ */

static long read_random(const struct thread *t, const struct buffers *b)
{
  for (int i = 0; i < b->count; i++)
    if (tracee_randomize(t, (long)b->parts[i].iov_base, b->parts[i].iov_len) < 0)
      return -EFAULT;
  return (long)b->total;
}

static long read_signals(struct thread *t, const struct transfer *x, int copy, uint64_t mask)
{
  const struct buffers *b = &x->buffers;
  if (b->count == 0)
    return 0;
  const long result = signal_fds_read(t, mask, (long)b->parts[0].iov_base, b->parts[0].iov_len);
  return result == -EAGAIN && streams_may_wait(copy, x->flags) ? wait_or(t, 0, CALL_RESTART)
                                                               : result;
}

long io_read(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  uint64_t mask;
  if (S_ISREG(d->file.st_mode)) {
    struct content *own = tree_content_of(&d->file);
    if (own != nullptr && S_ISDIR(own->mode))
      return -EISDIR;
    if (own != nullptr) {
      usage_note_read(own);
      watches_note_content(own, IN_ACCESS);
    }
    return CALL_KERNEL;
  }
  if (S_ISCHR(d->file.st_mode) &&
      (d->file.st_rdev == makedev(1, 8) || d->file.st_rdev == makedev(1, 9)))
    return read_random(t, &x->buffers);
  if (S_ISFIFO(d->file.st_mode) && d->file.st_ino == node.input_inode)
    notes_reads_input();
  if (signal_fds_has(t, d->fd, &mask))
    return read_signals(t, x, d->copy, mask);
  struct watcher *w = watches_find(&d->file);
  if (w != nullptr)
    return inotify_read(t, x, d, w);
  if (S_ISFIFO(d->file.st_mode) && x->has_shortcut)
    shortcuts_allow_reads(t, d);
  return streams_read(t, x, d);
}

/* --- writing ------------------------------------------------------------ */

int io_stream_of(const struct stat *file)
{
  for (int i = 0; i < 2; i++)
    if (S_ISFIFO(file->st_mode) && file->st_ino == node.output_inodes[i])
      return i;
  return -1;
}

char *io_extend_output(int stream, size_t count)
{
  struct bytes *to = &node.output[stream];
  if (count > MAX_OUTPUT_BYTES || to->length + count > MAX_OUTPUT_BYTES) {
    to->length = 0;
    node_fail(ENDING_LONG_LINE, "wrote more than %d MiB at once, or without a newline",
              MAX_OUTPUT_BYTES >> 20);
  }
  return node_extend(to, count);
}

static long take_output(const struct thread *t, const struct transfer *x, int stream)
{
  const struct buffers *b = &x->buffers;
  if (x->has_shortcut && x->fd == stream + 1) {
    t->process->plain_streams |= 2 << stream;
    shortcuts_offer(t);
  }
  const size_t before = node.output[stream].length;
  for (int i = 0; i < b->count; i++) {
    const struct iovec part = b->parts[i];
    if (tracee_peek(t, (long)part.iov_base, io_extend_output(stream, part.iov_len), part.iov_len) !=
        0) {
      node.output[stream].length = before;
      return -EFAULT;
    }
  }
  return (long)b->total;
}

/* Copies a write to a log file to stderr, since the file is gone after the run. The copy always
 * ends with a newline, since the program may also write its own lines to stderr. */
static void copy_to_stderr(const struct thread *t, const struct buffers *b)
{
  static char text[MAX_LOGGED_BYTES];
  if (b->total > sizeof text || buffers_gather(t, b, text) != 0)
    return;
  const size_t length = b->total;
  if (length == 0 || memchr(text, '\0', length) != nullptr)
    return;
  memcpy(io_extend_output(1, length), text, length);
  if (text[length - 1] != '\n')
    *io_extend_output(1, 1) = '\n';
}

static long write_file(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  const long result = storage_write(t, x, d);
  const struct content *own = tree_content_of(&d->file);
  if (own != nullptr && own->is_log)
    copy_to_stderr(t, &x->buffers);
  return result;
}

long io_write(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  if (S_ISCHR(d->file.st_mode))
    return CALL_KERNEL;
  if (S_ISREG(d->file.st_mode))
    return write_file(t, x, d);
  if (io_stream_of(&d->file) >= 0) {
    t->spins = 0;
    return take_output(t, x, io_stream_of(&d->file));
  }
  return streams_write(t, x, d);
}

/* The call may close stdout, stderr or a descriptor with quick reads, so it turns off the shortcuts
 * for the affected descriptors. */
long call_close(struct thread *t)
{
  const int fd = t->number == SYS_close ? (int)t->args[0] : -1;
  if (fd <= STDERR_FILENO)
    t->process->plain_streams = 0;
  shortcuts_forget_fd(t->process, fd);
  return CALL_KERNEL;
}
