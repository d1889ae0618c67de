/* execve and execveat. The kernel runs these calls, but it cannot find the node's own files by
 * their names, so we rewrite the path. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/inputs.h"
#include "sim/supervisor/requests/path.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
  LINE_BYTES = 256, /* of a #! line, as in Linux */
  MAX_INTERPRETERS = 4,
  MAX_WORDS = 128,
  WORDS_AT = LINE_BYTES, /* offsets in the buffer of shared_pages_lend_at */
  SCRIPT_AT = WORDS_AT + MAX_WORDS * sizeof(long)
};

/* The addresses of the program's argv and envp. */
struct exec_request {
  long words_at, environment_at;
};

static long exec_instead(const struct thread *t, struct exec_request r, long path, long words)
{
  processor_set_call(t, SYS_execve, (long[6]){path, words, r.environment_at});
  return CALL_KERNEL;
}

/* Runs the interpreter of a script, as the kernel would. `line` is what follows the #!. */
static long exec_script(const struct thread *t, struct exec_request r, const struct place *p,
                        char *line)
{
  long words[MAX_WORDS];
  size_t count = 0, length = strcspn(line, "\n");
  while (length > 0 && strchr(" \t", line[length - 1]) != nullptr)
    length--;
  line[length] = '\0';
  const size_t first = strspn(line, " \t"), end = first + strcspn(line + first, " \t");
  const size_t second = end + strspn(line + end, " \t");
  line[end] = '\0';
  if (SCRIPT_AT + strlen(p->path) >= PATH_MAX)
    return -ENAMETOOLONG;
  const long lent = shared_pages_lend_at(0, line, length + 1);
  words[count++] = lent + (long)first;
  if (second < length)
    words[count++] = lent + (long)second;
  words[count++] = shared_pages_lend_at(SCRIPT_AT, p->path, strlen(p->path) + 1);
  for (long at = r.words_at; words[count - 1] != 0; count++) {
    if (count == MAX_WORDS)
      return -E2BIG;
    at += (long)sizeof *words;
    if (tracee_peek(t, at, &words[count], sizeof *words) != 0)
      return -EFAULT;
  }
  return exec_instead(t, r, words[0], shared_pages_lend_at(WORDS_AT, words, count * sizeof *words));
}

static long exec_own(const struct thread *t, struct exec_request r, const struct place *p)
{
  enum { LENGTH = 32 };
  char head[LINE_BYTES] = {}, real[PATH_MAX], path[LENGTH + 1];
  if (!S_ISREG(p->mode) || !(p->mode & S_IXUSR))
    return -EACCES;
  if (pread(p->own->fd, head, sizeof head - 1, 0) > 2 && strncmp(head, "#!", 2) == 0)
    return exec_script(t, r, p, head + 2);
  /* The path contains our real pid, and is copied to the new stack. We pad it with slashes to a
   * fixed length, so that the stack's layout is the same in every run. */
  (void)snprintf(path, sizeof path, "%*.*s", LENGTH, LENGTH, place_real_path(t, p, real));
  memset(path, '/', strspn(path, " "));
  return exec_instead(t, r, shared_pages_lend(path), r.words_at);
}

/* Reports the arguments that name real files as code that the run depends on, since they may be the
 * script of an interpreter. */
static void note_arguments(const struct thread *t, struct exec_request r)
{
  struct place p;
  long word;
  for (long i = 1; i < MAX_WORDS; i++) {
    if (tracee_peek(t, r.words_at + i * (long)sizeof word, &word, sizeof word) != 0 || word == 0)
      return;
    if (place_need(t, AT_FDCWD, word, 0, &p) == 0)
      place_note_program(&p);
  }
}

/* Replaces the place of a script with the place of its interpreter. Resolving the interpreter's
 * path records it as an input. Returns 0 if there is no interpreter. */
static int go_to_interpreter(const struct thread *t, struct place *p)
{
  char real[PATH_MAX], line[LINE_BYTES] = {};
  const int fd = S_ISREG(p->mode) ? open(place_real_path(t, p, real), O_RDONLY | O_CLOEXEC) : -1;
  if (fd < 0)
    return 0;
  const bool is_script = read(fd, line, sizeof line - 1) > 2 && strncmp(line, "#!", 2) == 0;
  (void)close(fd);
  char *name = line + 2 + strspn(line + 2, " \t");
  name[strcspn(name, " \t\n")] = '\0';
  return is_script && place_resolve(t, AT_FDCWD, name, 0, p) == 0;
}

/* Records the interpreters of a script as inputs. We would miss them otherwise, since the kernel
 * opens them without a system call. */
static void note_interpreters(const struct thread *t, const struct place *script)
{
  struct place p = *script;
  for (int i = 0; i < MAX_INTERPRETERS && go_to_interpreter(t, &p); i++) {
  }
}

long call_exec(struct thread *t)
{
  struct place p;
  char real[PATH_MAX];
  const struct path_request file = path_decode(t);
  const struct exec_request r = {file.rest[0], file.rest[1]};
  const int error = place_need(t, file.fd, file.path_at, file.flags, &p);
  if (error != 0)
    return error;
  place_note_program(&p);
  note_arguments(t, r);
  if (inputs_are_recorded())
    note_interpreters(t, &p);
  if (p.own != nullptr)
    return exec_own(t, r, &p);
  return p.is_diverted
           ? exec_instead(t, r, shared_pages_lend(place_real_path(t, &p, real)), r.words_at)
           : CALL_KERNEL;
}
