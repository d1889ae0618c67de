#include "sim/supervisor/tracee/exits.h"

#include "sim/supervisor/tracee/core_file.h"
#include "sim/supervisor/tracee/notes.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

enum { SHELL_ADDS = 128 }; /* a shell exits with 128 + the signal that killed its child */

static void report(enum turn_note kind, int status, int sequel)
{
  char text[100];
  const int code = WEXITSTATUS(status);
  if (WIFSIGNALED(status))
    (void)snprintf(text, sizeof text, "%d %d 0 was killed by signal %d (%s)", sequel,
                   WTERMSIG(status), WTERMSIG(status), strsignal(WTERMSIG(status)));
  else if (code > SHELL_ADDS && code <= SHELL_ADDS + SIGSYS)
    (void)snprintf(text, sizeof text, "%d %d %d exited with status %d (signal %d, %s)", sequel,
                   code - SHELL_ADDS, code, code, code - SHELL_ADDS, strsignal(code - SHELL_ADDS));
  else
    (void)snprintf(text, sizeof text, "%d 0 %d exited with status %d", sequel, code, code);
  notes_add(kind, text);
}

void exits_report(int status, enum turn_sequel sequel)
{
  report(TURN_NOTE_EXIT, status, (int)sequel);
}

void exits_report_child(int status)
{
  if (WIFSIGNALED(status) && core_file_is_due(WTERMSIG(status)))
    report(TURN_NOTE_CRASH, status, TURN_STAYS_DOWN);
}
