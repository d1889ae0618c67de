/* version.h - the version of Hearsay. The programs and the packages take it from here. */
#ifndef HEARSAY_BASE_VERSION_H
#define HEARSAY_BASE_VERSION_H

#define HEARSAY_VERSION "0.19.0"

#endif
