/* supervise.h - the supervisor as a part of the executable `hearsay`. The Makefile compiles its
 * main function under the name below. Linking it in costs 70 kB, while bundling a static executable
 * would cost 900 kB. */
#ifndef HEARSAY_MAIN_SUPERVISE_H
#define HEARSAY_MAIN_SUPERVISE_H

/* A weak symbol, which is NULL in a build without the supervisor. */
[[gnu::weak]] int supervisor_main(int count, char **words);

#endif
