-- A test whose fixture inherits from the cluster, keeps fields in it, and expects errors.
--: $ ./node --lua spec_fixture.lua
local testing = require "hearsay.testing"

local options = { nodes = 2, strict = true }
local nodes = testing.start("parts/adder.lua", options)
nodes.neighbors, nodes.request = { "n1" }, { type = "plus", value = 2 }
function nodes:plus(id) return self:ask(id, self.request) end

print(nodes:plus("n0").total, nodes:plus("n0").total, nodes.neighbors[1], nodes.sleep)
print(require("parts.keys")(nodes.request), require("parts.keys")(options))
local reply, err = nodes:ask("n0", { type = "plus", value = 13 })
print(reply, err.code, err.definite, err.text)
reply = nodes:plus("n1")
print(reply.totals, reply.neighbours, reply.neighbors[1], getmetatable(reply))
nodes:kill("n1")
local before = nodes:now()
reply, err = nodes:ask("n1", nodes.request, 2)
print(reply, err.code, err.definite, math.floor(nodes:now() - before + 0.5))
print((pcall(nodes.eventually, nodes, 1, function() return false end)))
