/* lane.h - carries the usual messages between NATS and a host's program, without running Lua code.
 *
 * The usual messages are a member's message and a NATS client's request to the program, and the
 * program's message to a member and its reply to a NATS client.
 *
 * lua/live/relay.lua opens the lane while all such messages may pass. The lane never drops or
 * refuses a message. It closes at the first one that it cannot carry, and leaves that message and
 * all later ones to the relay, so their order is kept.
 *
 * The lane also closes when the host's lease ends. It checks that after each read, before it
 * carries anything. So wherever a host freezes, it carries only messages that it had read while its
 * lease was valid. */
#ifndef HEARSAY_LIVE_LANE_H
#define HEARSAY_LIVE_LANE_H

#include <lua.h>

/* The method `carry` of a connection. */
int lane_carry(lua_State *L);

#endif
