-- The broadcast scripts that must survive the restart of any node.

local FAST, THRIFTY = "challenges/broadcast_3d.lua", "challenges/broadcast_3e.lua"

---@type table<string, silence.RestartSubject>
return {
  ["3c"] = { script = "challenges/broadcast_3c.lua", args = { "topology=ring" }, has_no_disk = true,
    survives_a_death = true },
  hub = { script = FAST, args = {}, survives_a_death = true },
  ["hub with long rounds"] = { script = THRIFTY, args = {}, survives_a_death = true },
  batch = { script = FAST, args = { "policy=batch", "topology=line" } },
  direct = { script = FAST, args = { "policy=direct", "window=0" } },
  push = { script = FAST, args = { "policy=push", "topology=line" } },
  plumtree = { script = FAST, args = { "policy=plumtree", "topology=ring" },
    survives_a_death = true },
  push_pull = { script = FAST, args = { "policy=push_pull", "topology=line" }, never_rests = true },
  anti_entropy = { script = FAST, args = { "policy=anti_entropy", "topology=line" },
    never_rests = true },
}
