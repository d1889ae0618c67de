/* console.h - the standard streams of a program, for what it tells a person. */
#ifndef HEARSAY_NODE_CONSOLE_H
#define HEARSAY_NODE_CONSOLE_H

#include "base/bytes.h"

#include <stdio.h>

/* Occupies the standard descriptors that are closed, so that no file gets one of their numbers and
 * is then overwritten by output. Using them still fails. Call it first. */
void console_open(void);

/* Prints text that a terminal shows and does not obey. Line feeds and tabs stay. Other control
 * characters, and those that reorder text, become \u001b and so on, and invalid UTF-8 becomes \xff. */
void console_print(FILE *stream, struct slice text);

/* Prints "hearsay: " and a line on standard error, as console_print does. */
void console_complain(const char *text);

/* Flushes standard output. Returns 0; or -1, after a complaint, if some of it was not written. */
int console_finish(void);

#endif
