/* new_calls.h - calls that older C libraries lack. Their numbers are the same on all processors. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_NEW_CALLS_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_NEW_CALLS_H

#include <sys/syscall.h>

enum { FIRST_NEW_CALL = 424 };

#ifndef SYS_pidfd_send_signal
#define SYS_pidfd_send_signal 424
#define SYS_io_uring_setup 425
#endif
#ifndef SYS_clone3
#define SYS_pidfd_open 434
#define SYS_clone3 435
#endif
#ifndef SYS_openat2
#define SYS_openat2 437
#define SYS_pidfd_getfd 438
#endif
#ifndef SYS_faccessat2
#define SYS_faccessat2 439
#endif
#ifndef SYS_close_range
#define SYS_close_range 436
#endif
#ifndef SYS_epoll_pwait2
#define SYS_epoll_pwait2 441
#endif
#ifndef SYS_futex_waitv
#define SYS_futex_waitv 449
#endif
#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif

#endif
