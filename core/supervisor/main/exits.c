#include "supervisor/main/exits.h"

#include "supervisor/tracee/notes.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

enum { SHELL_ADDS = 128 }; /* to the signal that has ended its child */

void exits_report(int status, int is_restarted)
{
  char text[100];
  const int code = WEXITSTATUS(status);
  if (WIFSIGNALED(status))
    (void)snprintf(text, sizeof text, "%d %d was killed by signal %d (%s)", is_restarted,
                   WTERMSIG(status), WTERMSIG(status), strsignal(WTERMSIG(status)));
  else if (code > SHELL_ADDS && code <= SHELL_ADDS + SIGSYS)
    (void)snprintf(text, sizeof text, "%d %d exited with status %d (signal %d, %s)", is_restarted,
                   code - SHELL_ADDS, code, code - SHELL_ADDS, strsignal(code - SHELL_ADDS));
  else
    (void)snprintf(text, sizeof text, "%d 0 exited with status %d", is_restarted, code);
  notes_add(TURN_NOTE_EXIT, text);
}
