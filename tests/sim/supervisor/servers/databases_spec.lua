-- #servers
-- The ready-made roles, with the real servers.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("the ready-made role", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function write(role, fields)
    sh:write("mine.lua", ([[
      local server = require "sim.server"
      local db = server.%s
      return { workload = "echo", %s,
        operations = { echo = function(_, request) return { echo = request.echo } end } }
    ]]):format(role, fields))
  end

  it("of PostgreSQL loads its schema as psql does, and keeps it after a power failure", function()
    sh:write("my schema.sql", "create table words (word text);\n\\ir words.sql\n"
      .. "create index concurrently on words (word);\n")
    sh:write("words.sql", "copy words from stdin;\nné\n\\.\n")
    sh:write("ask.sql", "select length(word), current_setting('cluster_name') from words")
    write([[postgres({ schema = "my schema.sql", settings = { cluster_name = "it's me" } })]],
      [[roles = { { name = "app", env = db.env,
        programs = { "sleep 6; psql -h db -U postgres -At -f {dir}/ask.sql; sleep 99" } }, db }]])
    local results, log = sh.test("mine.lua --time-limit 6 --faults power:db@0.1-0.2")
    assert.is_true(results["valid?"])
    assert.equal("2|it's me\n", log)

    sh:write("words.sql", "\ninsert into wrods values ('a');\nselect 1;\n")
    assert.matches('words.sql:2: ERROR: +relation "wrods"', sh.sim("test mine.lua").err)
  end)

  it("of Redis syncs each write, unless its settings say otherwise", function()
    for settings, expected in pairs({ [""] = "always", ["appendfsync = false"] = "no" }) do
      write(("redis({ name = 'cache', clients = true, settings = { %s } })"):format(settings),
        [[roles = { db }, setup = function(nodes)
          print(nodes.cache:resp(6379, "CONFIG", "GET", "appendfsync")[2])
        end]])
      local ran = sh.sim("test mine.lua --time-limit 1")
      assert.same({ 0, expected }, { ran.status, ran.err:match("%a+") })
    end
  end)
end)
