/* launch.h - starts the program of a node under ptrace. */
#ifndef HEARSAY_SUPERVISOR_MAIN_LAUNCH_H
#define HEARSAY_SUPERVISOR_MAIN_LAUNCH_H

/* Starts words[0], from PATH if its name has no slash, and makes it the node's first process. It
 * stays stopped until the scheduler runs it. */
void launch_program(char **words);

/* The same for each of a server's commands for /bin/sh. Their stdout is the node's stderr. Both lists
 * end with NULL. */
void launch_server(char **commands, char **environment, const char *folder);

#endif
