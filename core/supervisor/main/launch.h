/* launch.h - starts the program of a node under ptrace. */
#ifndef HEARSAY_SUPERVISOR_MAIN_LAUNCH_H
#define HEARSAY_SUPERVISOR_MAIN_LAUNCH_H

/* Starts words[0], from PATH if its name has no slash, and makes it the node's first process. It
 * stays stopped until the scheduler runs it. */
void launch_program(char **words);

/* The programs of a server. Both lists end with NULL. */
struct launch {
  char **commands; /* for /bin/sh */
  char **environment;
  const char *folder;
  int has_stdout; /* or else their stdout is the node's stderr */
};

/* The same for each of these. */
void launch_server(const struct launch *how);

/* Starts one of them again, by its place in the list. */
struct process *launch_command(const struct launch *how, int command);

#endif
