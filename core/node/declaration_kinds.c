#include "node/declaration_kinds.h"

#define TEXT(name, role) {name, FIELD_TEXT, role}
#define TEXTS(name, role) {name, FIELD_TEXTS, role}
#define INTEGER(name, role) {name, FIELD_INTEGER, role}
#define FLAG(name, role) {name, FIELD_FLAG, role}

enum { REQUIRED = 0, OPTIONAL = FIELD_OPTIONAL, KEY = FIELD_KEY, OPTIONAL_KEY = OPTIONAL | KEY };
enum { SIM = FOR_SIMULATOR, LIVE = FOR_LIVE_HOST, HEALTH = SIM | LIVE | AS_STATE };

// clang-format off
const struct declaration_kind declaration_kinds[] = {
  /* --- what any program can print, as "hearsay: has disk = true" (statement.h) --- */

  /* Whether the node keeps its state on disk, and so survives a kill. */
  [DECLARE_DISK] = {"disk", SIM, {FLAG("is_kept", KEY)}},
  /* The node sends along this built-in graph. */
  [DECLARE_TOPOLOGY] = {"topology", SIM, {TEXT("name", REQUIRED)}},

  /* --- what the node itself reports --- */

  /* A part, such as Raft or a log, serves but is not healthy. Without a text it is healthy again. */
  [DECLARE_PROBLEM] = {"problem", HEALTH, {TEXT("part", KEY), TEXT("text", OPTIONAL)}},
  /* The script has not caught this error. */
  [DECLARE_SCRIPT_ERROR] = {"script error", LIVE, {TEXT("text", REQUIRED)}},
  /* The script has opened a log on disk. */
  [DECLARE_OPEN_LOG] = {"open log", LIVE, {}},
  /* Requests are queueing. The node wants live_drain when a drain begins, and then refuses them. */
  [DECLARE_TAKES_DRAIN] = {"takes live_drain", LIVE, {}},
  /* The queue has refused this many more requests, and is overloaded until "end of overload". */
  [DECLARE_OVERLOAD] = {"overload", LIVE, {INTEGER("refused", REQUIRED)}},
  [DECLARE_END_OF_OVERLOAD] = {"end of overload", LIVE, {}},
  /* The vitals of the event loop: see process/vitals.h. */
  [DECLARE_TAKES_POKES] = {"takes pokes", LIVE, {}},
  [DECLARE_SYNC_AGE] = {"sync age", LIVE, {INTEGER("seconds", REQUIRED)}},
  [DECLARE_FULL_MEMORY] = {"full memory", LIVE, {FLAG("is_full", REQUIRED)}},
  [DECLARE_TOO_MANY_TASKS] = {"too many tasks", LIVE, {FLAG("has_too_many", REQUIRED)}},

  /* --- the health of the library's parts, beside "problem" --- */

  /* A part does not serve. Without a reason it serves again. */
  {"outage", HEALTH, {TEXT("part", KEY), TEXT("why", OPTIONAL)}},
  /* While a part is behind, it serves, but clients should prefer another node. */
  {"lag", HEALTH, {TEXT("part", KEY), FLAG("is_behind", REQUIRED)}},
  /* A part waits for these nodes by design. Without ids its wait has ended. */
  {"wait", SIM | AS_STATE, {TEXT("part", KEY), TEXTS("ids", OPTIONAL)}},
  /* A healthy part has a note for the status. Without a text the note is withdrawn. */
  {"note", LIVE, {TEXT("part", KEY), TEXT("text", OPTIONAL)}},

  /* --- what else the live host needs --- */

  /* The script's graph with this number has a name, which is equal wherever the graph is. */
  {"graph name", LIVE, {INTEGER("number", REQUIRED), TEXT("name", REQUIRED)}},
  /* The script has no handler for a peer's message. The type is given as JSON. */
  {"unhandled message", LIVE, {TEXT("peer", REQUIRED), TEXT("type_json", REQUIRED)}},
  /* The script has loaded hearsay.kv or hearsay.tso. */
  {"uses services", LIVE, {}},
  /* The script wants live_stop when a drain begins, and replies once the program may end. */
  {"takes live_stop", SIM | LIVE | AS_STATE, {}},

  /* --- the script's graph --- */

  /* The script chooses its own graph: "topology", or one of the next three. */
  {"own topology", SIM, {}},
  {"topology file", SIM, {TEXT("name", KEY), TEXT("script", REQUIRED)}},
  {"topology table", SIM, {TEXTS("ids", REQUIRED)}},
  {"topology function", SIM, {}},
  /* That graph is a star around this node. */
  {"topology centre", SIM, {TEXT("id", REQUIRED)}},
  /* A handler has replaced the neighbours that the script chose. */
  {"topology replaced", SIM, {}},
  /* A node has built the script's graph with this number. It gives the graph's name if the
   * simulator can work out the links from that, and otherwise its own id and neighbours. */
  {"built graph", SIM, {INTEGER("number", KEY), TEXT("title", KEY), TEXT("centre", OPTIONAL_KEY),
                        TEXT("name", OPTIONAL_KEY), TEXT("id", OPTIONAL_KEY),
                        TEXTS("neighbours", OPTIONAL_KEY)}},
  /* The script has asked for a region that the node does not know. */
  {"missed regions", SIM, {}},

  /* --- the script's gossip policy --- */

  {"policy", SIM, {TEXT("name", REQUIRED)}},
  /* The policy that runs instead, unless the graph is a star. */
  {"policy without a star", SIM, {TEXT("name", REQUIRED)}},
  /* The script has loaded a user's policy from this file. */
  {"policy file", SIM, {TEXT("path", KEY)}},
  /* Why the policy may lose values by design. */
  {"policy caveat", SIM, {TEXT("text", REQUIRED)}},
  /* The policy ignores this option of the script. */
  {"unused option", SIM, {TEXT("name", KEY)}},

  /* --- the script's data --- */

  /* The script has called durable.keep on a node without a disk. */
  {"kept without a disk", SIM, {}},
  /* The script gossips a replica at this line, and does not keep it. */
  {"replica in memory", SIM, {TEXT("place", KEY)}},
  /* The nodes share an object, so their copies must come to agree. */
  {"shared replica", SIM, {}},
  /* The script survives this unusual fault, such as "new-disk". */
  {"survived fault", SIM, {TEXT("name", KEY)}},
  /* This node may lose this file. */
  {"replaceable file", SIM, {TEXT("id", KEY), TEXT("name", REQUIRED)}},
  /* A Raft script has this version. */
  {"script version", SIM, {INTEGER("version", KEY)}},
  /* Raft has begun to convert its data, so a script of an earlier version can no longer run. */
  {"converted data", SIM, {INTEGER("version", KEY)}},
  /* A Raft server has passed its state through `save` and `load`. `saved` is how that began. */
  {"reload", SIM, {TEXT("id", KEY), INTEGER("entry", KEY), TEXT("saved", REQUIRED)}},
  /* In that reload, `load` has read these fields, which the saved state lacked. */
  {"incomplete reload", SIM, {TEXT("id", KEY), INTEGER("entry", KEY), TEXTS("missing", REQUIRED)}},

  /* --- the script's errors and mistakes --- */

  /* The script has called errors.define. */
  {"defined error", SIM, {INTEGER("code", KEY), TEXT("name", REQUIRED),
                          FLAG("is_definite", REQUIRED)}},
  /* The script has read the missing field `name` of a table that has the field `near`. `owner` says
   * what the table is, and `type` is its field of that name. */
  {"misread", SIM, {TEXT("owner", KEY), TEXT("type", OPTIONAL_KEY), TEXT("name", KEY),
                    TEXT("near", REQUIRED), TEXT("file", REQUIRED), INTEGER("line", REQUIRED)}},
  /* The script has refused a message: see lua/sim/diagnosis/refusals.lua for the fields. */
  {"refused message", SIM, {TEXT("type", KEY), TEXT("field", OPTIONAL_KEY), TEXT("src", REQUIRED),
                            TEXT("expected", OPTIONAL), TEXT("got", OPTIONAL),
                            TEXTS("names", REQUIRED)}},
  {}};
// clang-format on

const struct declaration_kind *declaration_kind_named(struct slice name)
{
  for (const struct declaration_kind *kind = declaration_kinds; kind->name != nullptr; kind++)
    if (name.length > 0 && kind->name[0] == name.data[0] && slice_equal(slice_of(kind->name), name))
      return kind;
  return nullptr;
}
