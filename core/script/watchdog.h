/* watchdog.h - ends Lua code at a limit, such as an endless loop, and lets it clean up.
 *
 * A hook counts instructions. At the limit it raises an error that names file and line. It keeps
 * raising the error until the code has ended, so pcall cannot suppress it.
 *
 * The limit holds for a slice: the work up to the next wait or watchdog_next_slice. It is meant for
 * the script's code. One call of the library may go through all data of the node, and must not end
 * halfway. So the library's instructions count only beyond an allowance, in proportion to the
 * memory. A loop that fills a library object thus earns its own allowance. It may be a large
 * import, so at the limit it only gets a warning with its line. If it is endless, memory ends it.
 *
 * After that error or a failed allocation, Lua unwinds the stack and calls the __close handlers.
 * They get a reserve of memory, and of instructions if those have run out. Code that goes on after
 * a pcall gets neither.
 *
 * Counting makes Lua slower. In virtual time it is always on, so that code ends at the same
 * instruction on every machine. In a process a timer switches it on after a second. In both, a
 * loop of slow C functions ends after limits.stuck_s seconds of processor time.
 *
 * Lua calls no hook inside a C function, such as string.find with a bad pattern, nor in an xpcall
 * handler for this error. There the process prints the line and exits, after limits.stuck_s seconds
 * of processor time. This needs the timers of Linux. */
#ifndef HEARSAY_SCRIPT_WATCHDOG_H
#define HEARSAY_SCRIPT_WATCHDOG_H

#include "script/limits.h"

#include <lua.h>

/* Counts all instructions of a state and of the coroutines that are made from now on. */
void watchdog_count(lua_State *L);

/* Gives the watched calls of a state the reserve of memory, and notes where they lack memory.
 * Raises. */
void watchdog_open(lua_State *L);

/* If the running or last call has lacked memory, returns where, as "FILE:LINE: " or "". Else
 * NULL. */
const char *watchdog_shortage(void);

/* Notes a lack of memory outside of Lua. */
void watchdog_note_shortage(void);

/* Call it for an error that is being raised. It may pass on a caught lack of memory. */
void watchdog_note_error(void);

/* Whether that call was still passing on its memory error when it ended or began to wait. */
int watchdog_is_shortage_uncaught(void);

/* The error of the running call if it has met the limit of instructions or seconds; or NULL. */
const char *watchdog_error(void);

/* Any other hook must call this, with the instructions since its last call. Raises at a limit. */
void watchdog_check(lua_State *L, int instructions);

/* Starts to watch a call of L on this thread. The limits must stay valid. */
void watchdog_begin(lua_State *L, const struct limits *limits);

/* Counts instructions and seconds from 0 again, unless the code is being stopped already. In a bulk
 * slice the script's own code goes through all data, and so has the library's allowance. */
void watchdog_next_slice(int is_bulk);

/* Stops watching. Returns why it stopped the call, valid until the next begin; or NULL. */
const char *watchdog_end(void);

/* Has a function called once, soon, from a hook of the code that this thread runs or will run. It
 * must not raise, and its time counts for no limit. NULL takes that back. Safe in a signal handler. */
void watchdog_interject(void (*fn)(lua_State *L));

/* The state that this thread is running, or NULL. */
lua_State *watchdog_running(void);

/* Frees this thread's timer. Call it before the thread ends. */
void watchdog_stop(void);

#endif
