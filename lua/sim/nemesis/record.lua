--- Defines the table that describes a fault. Built-in and custom faults have the same fields, and
--- code that treats faults differently reads these fields.

---@alias sim.Grudge table<string, string[]> for each receiver, the senders that it does not hear

--- Starts a fault. It returns nothing if it finds no target. Otherwise it returns a description,
--- the function that ends the fault, the nodes that cannot reply meanwhile, the links that it cuts,
--- and a table of details.
---
--- The details may have `struck` (the nodes that are affected but can still reply), `absences` (the
--- times for which nodes were down), and `effects` (a function that counts the effects after the
--- fault has ended).
---
--- The function that ends the fault may set `ending` in the details, which is appended to the
--- description, or `text`, which replaces the description. If the fault has `takes_kind`, that
--- function returns the id of the affected message, if any.
---@alias sim.Begin fun(cluster: table, random: table, nodes: string[]?, others: string[]?,
---  kind: string?): string?, function?, string[]?, sim.Grudge?, table?

--- The purpose for which an adversary uses a fault: to delay, lose or copy one message; to cut or
--- hold links; to keep nodes from receiving, or to stop them; or to slow a disk.
---@alias sim.Role "late"|"lost"|"copied"|"cut"|"held"|"deaf"|"stopped"|"slow"

--- Chooses the targets of a fault that --ambush injects after a message, for example the message's
--- sender. Returns one or two groups of nodes, or nothing to inject no fault.
---@alias sim.Aim fun(random: table, nodes: string[], message: sim.Sighting): string[]?, string[]?

--- How --ambush injects the fault after a message, see sim.nemesis.ambush.
---@class sim.AmbushTraits
---@field aim sim.Aim
---@field catches boolean? true if the fault always begins at once, so that it affects the
---   triggering message
---@field weight number? how much the fault counts towards the limit on simultaneous faults; default
---   1
---@field blink_share number? the chance that the fault lasts only an instant; default 0.1
---@field is_exclusive boolean? at most one fault of this kind is on at a time

--- How explore uses a fault.
---@class sim.ExploreTraits
---@field drawn "always"|"with a disk"|"for programs with a disk"|"by the adversary"|nil when
---   explore uses the fault without being asked. If nil, it needs --also, the workload's request,
---   or one of the shares below
---@field ambush_share number? the chance that a seed with --ambush includes the fault; default 0.3
---@field own_share number? the share of seeds that get this fault on top of their other faults
---@field declared_share number? like `own_share`, but only if the workload names the fault, or if
---   the script declares that it survives the fault (see sim.nemesis.tolerances)
---@field skips_servers boolean? servers get the fault only when the user asks for it
---@field engines string[]? the engines that get the fault unasked; by default all that support it
---@field needs_grace boolean? true if the fault sends SIGTERM, and so ends in a kill if it is
---   shorter than the grace period
---@field implies string? another fault that this fault includes. Naming the other fault in
---   --without turns this fault off too

--- How the shrinker may simplify a fault.
---@class sim.ShrinkTraits
---@field simpler string|false? a simpler fault to try instead on the same nodes, or false for none;
---   default: partition
---@field nodes_of? fun(window: sim.Window, nodes: string[]): string[]? returns the nodes that the
---   fault chose at random, so that the shrinker can name them in --faults; nil if naming them
---   would not repeat the fault

---@class sim.Fault
---@field begin sim.Begin
---@field help string? one line for the manual
---@field strikes "links"|"messages"|"nodes"|"clocks"|"threads"|"disks"? what the fault affects;
---   default: links. With "messages", it affects the whole network unless --faults names nodes
---@field effect {verb: string, noun: string, idle: string?}? the words that report its effects,
---   such as "lost" and "message" in "lost 120 messages". `idle` says why there may be none
---@field takes_nodes boolean? --faults may name the fault's nodes
---@field takes_others boolean? --faults may also name a second group of nodes
---@field takes_services boolean|"declared"|nil those groups may include services, or only the
---   services that a workload declares
---@field takes_kind boolean? the fault affects one message on each link, and --faults may name the
---   kind of that message
---@field calls string[]? the disk calls that the fault can target. `begin` gets one as its `kind`,
---   either from --faults or at random
---@field takes_file boolean? --faults may limit the fault to some files, as in
---   `disk-error=sync/*.sst`. `begin` gets the text after "=" as its `kind`
---@field is_lasting boolean? --nemesis keeps the fault on for the whole load, and does not switch
---   it on and off
---@field is_permanent boolean? the nodes stay down after the window ends
---@field is_step boolean? the fault is a step of a deployment, and needs --from
---@field is_special boolean? the fault suits only some runs, so it is not in the list of general
---   faults, `faults.names`
---@field variant_of string? the more general fault of which this fault is a special case
---@field maelstrom "nemesis"|"main branch"|"by chance"|nil whether and how the fault can happen
---   under Maelstrom. "main branch" means that its nemesis has the fault, but no release does yet
---@field engines string[]? the engines that support the fault (sim.engines); default: all but live
---@field needs_servers boolean? the fault works only on the nodes of a server file
---@field stopped string? the word for nodes that the fault keeps from replying; default: "stopped"
---@field erases_memory boolean? the nodes that the fault stops lose their memory
---@field loses_messages boolean? the fault loses messages on links that are not cut
---@field copies_messages boolean? a message may arrive more than once
---@field needs_traffic boolean? the fault has no effect unless nodes send messages to each other or
---   to services
---@field repeats_setup boolean? the workload's setup is sent again to each node that restarts
---@field why_not? fun(layout: sim.Layout): string? says why a run cannot have the fault
---@field why_not_on? fun(chosen: string[], nodes: string[]): string? says why --faults cannot name
---   the chosen nodes
---@field rank integer? the position in the list of faults for explore and --ambush; default: last
---@field ambush sim.AmbushTraits? how --ambush injects the fault; if nil, it cannot
---@field adversary sim.Role? the purpose for which --adversary uses the fault; if nil, it cannot
---@field explore sim.ExploreTraits?
---@field shrink sim.ShrinkTraits?

local record = {
  --- Common lists of engines, for a fault's `engines` field.
  SIMULATED = { "lua", "wasm", "supervised", "process" },
  VIRTUAL = { "lua", "wasm", "supervised" },
  ALL = { "lua", "wasm", "supervised", "process", "live" },
}

local TYPES = {
  { "strikes", "string" }, { "engines", "table" }, { "ambush", "table" }, { "explore", "table" },
  { "shrink", "table" }, { "why_not", "function" }, { "why_not_on", "function" },
  { "adversary", "string" }, { "effect", "table" }, { "calls", "table" },
}

--- Fills in the defaults of a fault, and returns it. Raises if a field has the wrong type.
---@param fault table
---@return sim.Fault
function record.complete(fault)
  for _, field in ipairs(TYPES) do
    local name, expected = field[1], field[2]
    if fault[name] ~= nil and type(fault[name]) ~= expected then
      error(("%s of a fault: expected a %s, got a %s"):format(name, expected, type(fault[name])), 0)
    end
  end
  if fault.ambush and type(fault.ambush.aim) ~= "function" then
    error("ambush of a fault: expected a table with aim, a function", 0)
  end
  local effect = fault.effect
  if effect and (type(effect.verb) ~= "string" or type(effect.noun) ~= "string") then
    error("effect of a fault: expected a table with the strings verb and noun", 0)
  end
  fault.strikes = fault.strikes or "links"
  fault.engines = fault.engines or record.SIMULATED
  fault.stopped = fault.stopped or "stopped"
  fault.explore = fault.explore or {}
  fault.shrink = fault.shrink or {}
  if fault.shrink.simpler == nil then
    fault.shrink.simpler = "partition"
  end
  return fault
end

return record
