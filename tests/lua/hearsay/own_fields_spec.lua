-- A script may add its own fields to the library's objects. So they get no new plain names.

local testing = require "hearsay.testing"

local SCRIPT = [[
  local node = require "hearsay"
  local function m(name) return require("hearsay." .. name) end
  local it, use
  %s
  node.on("use", function() use() return { type = "use_ok" } end)
  node.on("names", function()
    local names = {}
    for name in next, it do names[name] = true end
    for name in pairs(getmetatable(it)) do names[name] = true end
    return { type = "names_ok", names = names }
  end)
]]

local function crdt(name, method, names)
  return { names = "merge on_change state value " .. method .. " " .. names,
    code = ("it = m('crdt.%s').new() it:on_change(type) function use() it:%s(1) end")
      :format(name, method) }
end

local OBJECTS = {
  g_counter = crdt("g_counter", "add", "vector"),
  pn_counter = crdt("pn_counter", "add", "minus plus"),
  g_set = crdt("g_set", "add", "elements has"),
  or_set = crdt("or_set", "add", "entries has remove seen"),
  lww_register = crdt("lww_register", "set", "content stamp take"),
  ["a map"] = { names = [[add apply changes discard disk get has increment keys merge node olds
    on_change pending put refresh remove renew state store timer touched value]],
    code = "it = m('crdt.map').new() m('durable').keep('a', it) m('crdt.gossip').start(it) "
      .. "it:on_change(type) function use() it:put('a', 1, { ttl = 9 }) end" },
  ["a map of Raft"] = { names = "add changes clear get parts scan set",
    code = "it = m('dict').new() function use() it:set('a', 1) end" },
  ["a Raft group"] = { names = [[cancel change commit commit_to compact election follow follower id
    ids is_leader lead leader leader_id limit log machine on_leader open options quorum read rejoin
    replication requests restore schedule see_term set_leader set_term status sync term time timing
    vote]],
    code = "it = m('raft').start { apply = type, state = m('dict').new() } "
      .. "it:on_leader(type) function use() it:read() end" },
  ["a detector"] = { names = [[all has_joined known leave listeners metadata on_change on_metadata
    options sent set_metadata state told walk]],
    code = "it = m('swim').start() function use() it:set_metadata(1) it:leave() end" },
  ["a flow"] = { names = [[confirm confirmed confirmed_at fork is_silent last_stamp needs_answer
    record rewind room sent stamp timeout window]],
    code = "it = m('flow').new() function use() it:confirm(1, it:record(1, it:room())) end" },
  ["a link"] = { names = [[answered can_send compare confirm confirmed expect_answer forget_silence
    got greet group has has_news heard_at id is_asked is_behind is_due is_overdue is_repairing kind
    meet must_ask new_body next_body note_answer owes place publish receipt receive receive_news
    repair request reset send sender sent sent_at set silence skip take_ack theirs told type
    waits_since wake]], code = [[
    local values = m("seen").new()
    local links = m("gossip.link").all(values)
    m("gossip.link").on(links, "news")
    function use()
      for i = 1, 2000 do values:add(node.id .. i) end -- enough for a repair
      it = links[node.peers[1] ]
      it:send("news")
    end]] },
}

for title, object in pairs(OBJECTS) do
  it(title .. " has no new field or method with a plain name", function()
    local nodes = testing.start(SCRIPT:format(object.code), { nodes = 2, strict = true,
      disk = object.code:find("keep(", 1, true) ~= nil })
    for _, id in ipairs(nodes.ids) do
      assert(nodes:ask(id, { type = "use" }, 10))
    end
    nodes:run(3)
    local new, known = {}, " " .. object.names .. " "
    for name in pairs(nodes:ask("n0", { type = "names" }).names) do
      if name:find("^%a[%w_]*$") and not known:find("%s" .. name .. "%s") then
        table.insert(new, name)
      end
    end
    table.sort(new)
    assert.equal("", table.concat(new, " "))
  end)
end
