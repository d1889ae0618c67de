/* storms.h - notices nodes that flood the network. Their run would take hours, or fill the memory.
 *
 * Many messages, or large ones, do not make a storm. A storm repeats itself, and shows no sign of
 * ending. Each observer knows one way in which that happens, and says how it tells a correct
 * program from it:
 *
 *   observers/pileup.h     each message causes several others
 *   observers/circling.h   each message causes another one, for ever
 *   observers/resends.h    a node sends one message in a loop without a pause
 *   observers/growth.h     each message contains the earlier ones
 *
 * They see only the messages and their times, and weigh a message by its length. So they judge a
 * script and a program in any language alike, and a seed always ends at the same message. Messages
 * that differ at each hop are never a storm, until half a million are in flight. */
#ifndef HEARSAY_SIM_STORMS_H
#define HEARSAY_SIM_STORMS_H

#include "sim/member.h"
#include "sim/observers/growth.h"
#include "sim/turn/ending.h"

/* Takes a line that a member is about to send. Returns ENDING_STORM if it is part of a storm, and
 * ENDING_HEAVY_TRAFFIC if it would take too long to find that out. Then `sign` has the evidence and
 * the usual cause. Otherwise it returns ENDING_NONE. */
enum ending storms_see(struct growth *growth, struct member *m, const struct endpoint *to,
                       struct slice line, struct error *sign);

#endif
