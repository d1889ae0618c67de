/* interrupt.h - lets the program end in good order after ^C or SIGTERM. */
#ifndef HEARSAY_SIM_INTERRUPT_H
#define HEARSAY_SIM_INTERRUPT_H

/* Catches SIGINT and SIGTERM. A second signal, at least 0.2 s later, ends the process. */
void interrupt_watch(void);

/* Whether one of these signals has come. */
int interrupt_came(void);

#endif
