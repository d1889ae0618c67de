/* error.h - one line of text that says what went wrong, for a person. */
#ifndef HEARSAY_BASE_ERROR_H
#define HEARSAY_BASE_ERROR_H

/* Filled by a function that failed; the caller owns the struct. Longer texts are cut. */
struct error {
  char text[512];
};

/* Lets the compiler check calls of a function that formats like printf. */
#define ERROR_FORMATS(text, first) [[gnu::format(printf, text, first)]]

/* Formats like printf. Returns -1, so that `return error_set(..)` reads well.
 * `e` may be NULL: the caller does not want the text. */
ERROR_FORMATS(2, 3)
int error_set(struct error *e, const char *format, ...);

/* Makes the text one line: each run of control characters becomes a space, except at the end. */
void error_flatten(struct error *e);

#endif
