/* launch.h - starts the program of a node under ptrace. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_LAUNCH_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_LAUNCH_H

/* Starts words[0], from PATH if its name has no slash, and makes it the node's first process. It
 * stays stopped until the scheduler runs it. */
void launch_program(char **words);

/* The programs of a server. Both lists end with NULL. */
struct launch {
  char **commands; /* for /bin/sh */
  char **environment;
  const char *folder;
  bool has_stdout; /* if false, their stdout goes to the node's stderr */
};

/* Starts all programs of a server. They stay stopped until the scheduler runs them. */
void launch_server(const struct launch *how);

/* Starts the server's program with the index `command`, and returns its process. */
struct process *launch_command(const struct launch *how, int command);

#endif
