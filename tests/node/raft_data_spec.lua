-- Real Raft nodes that start on the data of another script. Each ends at the end of its input,
-- without the checkpoint of a clean stop.

local shell = dofile("tests/helpers/shell.lua")

-- A node alone leads after up to 0.75 s, and a busy machine may add more than the rest of the
-- default deadline. The request would then get error 11.
local PATIENT = " deadline=30"
local LIN_KV, LOCK = "challenges/lin_kv.lua", "challenges/examples/lock.lua"
local WRITE, READ = { type = "write", key = 1, value = "a" }, { type = "read", key = 1 }

describe("a real Raft node", function()
  local sh, count = shell.open(teardown), 0
  local talk = dofile("tests/helpers/talk.lua")(sh)

  before_each(function() count = count + 1 end)

  local function ask(script, body)
    body.msg_id = 2
    local command = ("./node --data %s %s"):format(shell.quote(sh:path("data" .. count)), script)
    return talk.raw(command, { talk.init(), talk.message(body) }).replies[2].body
  end

  local function edited(pattern, replacement)
    local source, edits = shell.read(LIN_KV):gsub(pattern, replacement)
    assert(edits > 0)
    return sh:write("edited.lua", source)
  end

  it("refuses the data of another of our services", function()
    assert.equal("write_ok", ask(LIN_KV .. PATIENT, WRITE).type)
    assert.matches('data of the service "lin%-kv"',
      ask(LOCK, { type = "acquire", name = "a", seconds = 1 }).text)
    assert.equal("a", ask(LIN_KV .. PATIENT, READ).value)
  end)

  it("serves after a crash if only comments and indentation have changed", function()
    ask(LIN_KV .. PATIENT, WRITE)
    local script = edited("\nfunction ", "\n-- It's a note.\n\n  function ")
    assert.equal("a", ask(script .. PATIENT, READ).value)
  end)

  it("never changes an acknowledged value after a crash", function()
    ask(LIN_KV .. PATIENT, WRITE)
    local reply = ask(edited("values:set%(key, value%)", 'values:set(key, "0")'), READ)
    assert.truthy(reply.value == "a" or reply.text:find("Run lin_kv.lua deadline=30 "))
    assert.equal("a", ask(LIN_KV .. PATIENT, READ).value)
  end)
end)
