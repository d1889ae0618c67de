/* check.h - finds out whether this system allows what a supervisor needs. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_CHECK_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_CHECK_H

/* Tries each call on a child process. Prints why a call fails and what would help, and returns 1.
 * Otherwise it returns 0, and prints the reason if runs may not repeat here. */
int check_system(void);

/* Tries whether the calls of a server's sockets reach the supervisor. A seccomp filter of the host
 * can take them first. Returns 0; or says so on stderr, and returns 1. */
int check_servers(void);

#endif
