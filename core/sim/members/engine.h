/* engine.h - the child processes that run programs in virtual time: Node.js for WebAssembly
 * (lua/sim/engines/wasm), or the supervisor for a native program (core/sim/supervisor).
 *
 * Each simulator thread has one engine for each group of nodes that run the same program. The
 * engine has a worker for each node, which sleeps until the node's next turn. Engines and idle
 * workers are kept for the thread's next run. sim/turn/turn.h describes the protocol. */
#ifndef HEARSAY_SIM_MEMBERS_ENGINE_H
#define HEARSAY_SIM_MEMBERS_ENGINE_H

#include "base/bytes.h"
#include "base/error.h"
#include "sim/member.h"
#include "sim/turn/ending.h"
#include "sim/turn/turn.h"

struct worker; /* opaque */

/* Returns an idle worker for a member, or starts a new worker. `m->words` holds two words that
 * start the engine, then the program and its arguments. Returns NULL with `e` filled on failure. */
struct worker *engine_take_worker(const struct member *m, struct error *e);

/* Releases a worker for reuse. Its program or its engine must have ended. */
void engine_release_worker(struct worker *w);

/* Sends a turn and a newline to a worker, without blocking. If the pipe is full, engine_read writes
 * the rest. Returns 0, or -1 on out of memory. */
[[nodiscard]] int engine_send(struct worker *w, struct slice turn);

/* Waits for the next `count` bytes from a worker. They are valid until the next call. Returns 0, or
 * -1 with `e` filled if the engine has ended or an interrupt came. */
[[nodiscard]] int engine_read(struct worker *w, size_t count, struct slice *bytes, struct error *e);

/* Returns why the engine of a group failed. Call it after engine_take_worker or engine_read has
 * failed. */
enum ending engine_ending(int group);

/* For a turn of a native program, pins this thread to its current processor and returns that
 * processor's number, so that the supervisor can move there too. The thread and the supervisor
 * never run at once, so a second processor would only add slow wake-ups. Now and then we unpin the
 * thread, so that the kernel can move it to a better processor. Returns -1 if the thread is not
 * pinned. */
[[nodiscard]] int engine_choose_processor(struct worker *w, enum turn_todo todo);

/* Lets this thread run on any processor again. */
void engine_unpin(void);

/* Ends all engines of this thread, and frees their idle workers. */
void engine_stop_all(void);

#endif
