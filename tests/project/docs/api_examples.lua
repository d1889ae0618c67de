-- What the examples of the API reference need around them, and what they must do. A key is a text
-- that only its example has. All fields are optional:
--
--   before   Lua before the example, for the variables that it does not define
--   after    Lua after its main part
--   last     Lua after its statements
--   request  the fields of the request that runs its statements; or a whole request with a type.
--            The value "LIFE" stands for a text that differs after the restart
--   reply    fields that the reply must have; or `code` of the error
--   state    an expression. After the request, a restart and the request again, `kept` must be its
--            value at every node, or at its `keepers`

-- The case of an example that only starts a gossip policy.
local function of_policy()
  return {
    after = 'node.on("add", function(m) spread:add(m.body.value) return { type = "ok" } end)',
    request = { type = "add", value = "LIFE" }, state = "#spread.values", kept = 2,
  }
end

return {
  ["hybrid.new"] = { request = { type = "event", stamp = { 1, 0, "n1" } } },
  ["users:scan("] = {
    after = 'for _, name in ipairs({ "admin:a", "admin:b", "guest" }) do users:set(name, 1) end',
    request = { type = "admins", after = "admin:a" }, reply = { names = { "admin:b" } } },
  ["lamport.new"] = { request = { type = "event", time = 7 } },
  ["version_vector.new"] = { request = { type = "change", version = { n1 = 1 } },
    reply = { order = "before" } },
  ['durable.keep("likes"'] = { request = { type = "like" }, state = "likes:value()", kept = 2 },
  ["visits:add(1)"] = { request = { type = "visit" }, state = "visits:value()", kept = 2 },
  ["stock:add("] = { request = { type = "restock", delta = -3 }, state = "stock:value()",
    kept = -6 },
  ["tags:add("] = { request = { type = "tag", tag = "LIFE" }, state = "#tags:value()", kept = 2 },
  ["start(total"] = { request = { type = "count", delta = 1 }, state = "total:value()", kept = 2 },
  ["lww_register.new"] = { request = { type = "rename", name = "LIFE" }, state = "name:value()",
    kept = "life 2" },
  ["or_set.new"] = { request = { type = "swap", old = "life 1", new = "LIFE" },
    state = "table.concat(cart:value())", kept = "life 2" },
  ['shop:increment("visits")'] = { request = { type = "open" }, reply = { theme = "light" },
    state = 'shop:get("visits")', kept = 2 },
  ['durable.keep("stock", dict'] = { request = { type = "deliver", item = "pear" },
    state = 'stock:get("pear")', kept = 2, keepers = { "n0" } },
  ["values:add(msg.body.element)"] = { request = { type = "remember", element = "LIFE" },
    state = "#values", kept = 2, keepers = { "n0" } },
  ["errors.new("] = { request = { type = "divide", a = 1, b = 0 }, reply = { code = 22 } },
  ["flow.new()"] = { request = { type = "push", item = "a" }, state = "peer.confirmed", kept = 1,
    keepers = { "n0" } },
  ["json.null }"] = { request = { type = "empty" }, reply = { type = "empty_ok" } },
  ['"flood", topology'] = of_policy(),
  ['"push", topology'] = of_policy(),
  ['"batch", topology'] = of_policy(),
  ['"direct", window'] = of_policy(),
  ['"push_pull", window'] = of_policy(),
  ['"anti_entropy", window = 0.5'] = of_policy(),
  ['"anti_entropy", window = 3'] = of_policy(),
  ['"plumtree", topology'] = of_policy(),
  ['"rumor", k'] = of_policy(),
  ['"gossipsub", degree'] = of_policy(),
  ['"hub", window = 0.5'] = of_policy(),
  ["link.all(values)"] = { state = "#values", kept = 4,
    after = "node.on_init(function() values:add(node.random()) end)" },
  ["nesting.check(msg.body.note)"] = { request = { type = "note", note = 1 } },
  ['policy = "hub", window = 0.3 }\n'] = { request = { type = "broadcast", message = "LIFE" },
    state = "#spread.values", kept = 2 },
  ['gossip.graph("tree4")'] = { before = 'node.on("hello", function() end)' },
  ["ids.flake()"] = { request = { type = "generate" }, reply = { type = "generate_ok" } },
  ["kafka.serve {"] = { request = { type = "send", key = "k", msg = 1 },
    state = 'select(2, logs:read("k"))', kept = 2, keepers = { "n0" } },
  ["kafka.read(logs"] = { before = 'local logs = log.new(); logs:append("k", 7)',
    last = 'return { type = "ok", msgs = poll_all({ k = 0 }, { "k" }) }',
    reply = { msgs = { k = { { 0, 7 } } } } },
  ['kv.lin:update("visits"'] = { request = { type = "visit" },
    state = 'kv.lin:read("visits")', kept = 2 },
  ['kv.lin:ensure("log"'] = { before = 'local text = "hello"', state = '#kv.lin:read("log")',
    kept = 2 },
  ["logs:append(msg.body.key"] = { request = { type = "append", key = "k", value = 17 },
    reply = { entries = { { 0, 17 } } } },
  ['node.on("echo"'] = { request = { type = "echo", echo = 5 }, reply = { echo = 5 } },
  ["filled:wait()"] = { before = [[local queue, filled = {}, node.condition()
    node.after(0.5, function() queue[1] = true; filled:notify() end)]] },
  ["node.claim("] = { before = "local term = 1" },
  ["node.always("] = { before = 'local account, balance = "a", 0' },
  ["node.sometimes("] = { before = "local conflicts = { 1 }" },
  ["node.measure("] = { before = "local last_heard = node.now()" },
  ["view:serve("] = { state = "#view.neighbours", kept = 2 },
  ["outbox.start {"] = { request = { type = "publish", entry = 1 } },
  ["quorum.ask("] = { request = { type = "check" }, reply = { type = "check_ok" } },
  ["state = values"] = { request = { type = "set", key = "LIFE" }, kept = 2,
    after = [[node.on("set", function(msg)
      return { type = "set_ok", assert(group:change({ msg.body.key, 1 })) and nil } end)]],
    state = 'assert(group:read()) and values:get("life 1") + values:get("life 2")' },
  ['node.on("put"'] = { request = { type = "put", key = "LIFE", value = 1 },
    state = 'assert(group:read()) and values["life 1"] + values["life 2"]', kept = 2 },
  ['node.on("lock"'] = { request = { type = "lock", name = "LIFE", owner = "ann" },
    reply = { type = "lock_ok", owner = "ann" },
    state = "assert(group:read()) and not next(owners)", kept = true }, -- the leases have ended
  ["registers.new()"] = { request = { type = "move", x = 1, y = 2 }, state = 'values:get("y")',
    kept = 2 },
  ["retry.backoff"] = { request = { type = "stamp" }, reply = { type = "stamp_ok" } },
  ["scope.on_exit"] = { request = { type = "work" }, state = "running", kept = 0 },
  ["local is_new = values:add"] = { request = { type = "note", note = 7 },
    reply = { notes = { 7 } } },
  ["sorted.keys(stock)"] = { request = { type = "list" },
    reply = { items = { "apples", "pears" } } },
  ["detector:on_change("] = { state = '#detector:all("alive")', kept = 3 },
  ["detector:set_metadata("] = { request = { type = "zone", id = "n0" }, reply = { zone = "east" },
    state = 'detector:metadata("n0").zone', kept = "east" },
  ["txn.run("] = { request = { type = "txn", txn = { { "w", 1, 2 } } },
    reply = { txn = { { "w", 1, 2 } } } },
}
