--- Runs a program as a node: carries lines between it and NATS, and does what the bench asks for.
--
-- A request whose type begins with `live_` is for the host and not for its program: `live_status`,
-- and with --allow-faults those in `faults` below.
-- @module live.host

local clusters = require "live.cluster"
local drops = require "live.drops"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local live = require "live.core"
local urls = require "sim.base.urls"

local INIT = "live" -- who sends init
local INIT_TIMEOUT = 10 -- seconds
local FIRST_DELAY, LONGEST_DELAY = 1, 30 -- seconds until a program that ended is started again

local Host = {}
Host.__index = Host

local host = {}

--- Makes a host, whose program does not run yet.
-- @tparam cluster cluster see live.cluster
-- @tparam table opts
-- @tparam string opts.id
-- @tparam {string,...} opts.ids of all nodes
-- @tparam {string,...} opts.command
-- @tparam string opts.data folder for the program's files, which a reset empties
-- @tparam boolean opts.restart
-- @tparam boolean opts.allow_faults
function host.new(cluster, opts)
  return setmetatable({ cluster = cluster, opts = opts, delay = FIRST_DELAY, drops = drops.new(),
    cuts = {}, -- node to how many cuts drop its messages
    here = { [opts.id] = true } }, Host)
end

--- Prints a line with the time and the node.
function Host:say(text)
  io.stderr:write(os.date("%H:%M:%S "), self.opts.id, " ", text, "\n")
end

--- The longest message, for hearsay.flow. Only a script is told: another program may refuse an
-- unknown field of init.
function Host:max_line()
  for _, word in ipairs(self.opts.command) do
    if word:find("%.lua$") then
      return self.cluster.connection:max_payload()
    end
  end
  return nil
end

--- Starts the program and sends it init.
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] string why it does not start
function Host:start()
  local program, why = live.start(self.opts.command)
  if not program then
    return nil, why
  end
  self.program, self.is_ready, self.started, self.start_at = program, false, os.time(), nil
  program:feed(json.encode({ src = INIT, dest = self.opts.id, body = { type = "init", msg_id = 1,
    node_id = self.opts.id, node_ids = self.opts.ids, max_line = self:max_line(),
    all_started_in = self:max_line() and 0 } })) -- NATS does not mind a message that comes early
  return true
end

function Host:kill()
  if self.program then
    self.program:kill()
    self.program = nil
  end
end

-- Sends a line. As on any network, a message may be dropped, and the node goes on.
function Host:send(dest, line, body)
  local ok, why = self.cluster:send(dest, line, body)
  if not ok then
    self.drops:add(dest, why)
  end
end

-- Sends a message of the host's own.
function Host:tell(dest, body)
  self:send(dest, json.encode({ src = self.opts.id, dest = dest, body = body }), json.encode(body))
end

-- Tells a node that this one is here.
function Host:call(id, is_answer)
  self:tell(id, { type = "live_here", is_answer = is_answer or false })
end

local faults = {}

--- Ends the program, as a loss of power would.
function faults:live_kill()
  self:kill()
end

--- Starts it again.
function faults:live_start()
  return self.program and true or self:start()
end

--- Restarts it with an empty data folder, and ends all faults. Replies when it is ready.
function faults:live_reset(_, reply)
  self:kill()
  self.cuts, self.reset_reply = {}, reply
  os.execute(("rm -rf '%s' && mkdir -p '%s'"):format(self.opts.data, self.opts.data))
  return self:start()
end

--- Stops it for a while.
function faults:live_pause()
  return self.program and self.program:pause(true)
end

function faults:live_resume()
  return self.program and self.program:pause(false)
end

--- Drops messages from a node. Cuts add up, and each live_mend undoes one.
function faults:live_cut(body)
  self.cuts[body.from] = (self.cuts[body.from] or 0) + 1
end

function faults:live_mend(body)
  local left = (self.cuts[body.from] or 1) - 1
  self.cuts[body.from] = left > 0 and left or nil
end

-- Handles a request to this host. Returns the reply's body, or nil if the reply comes later.
function Host:obey(body, reply)
  if body.type == "live_status" then
    return { type = "live_status_ok", node_id = self.opts.id, node_ids = self.opts.ids,
      is_ready = self.is_ready or false, allows_faults = self.opts.allow_faults }
  elseif not faults[body.type] then
    return errors.body(errors.new("not_supported", "a host has no " .. body.type))
  elseif not self.opts.allow_faults then
    return errors.body(errors.new("not_supported", self.opts.id .. " runs without --allow-faults"))
  elseif (body.type == "live_cut" or body.type == "live_mend") and type(body.from) ~= "string" then
    return errors.body(errors.new("malformed_request", body.type .. ': expected "from", an id'))
  end
  self:say(("simulator: %s%s"):format(body.type:sub(#"live_" + 1),
    body.from and " messages from " .. tostring(body.from) or ""))
  local ok, why = faults[body.type](self, body, reply)
  if ok == nil and why then
    return errors.body(errors.new("temporarily_unavailable", why))
  end
  return not self.reset_reply and { type = body.type .. "_ok" } or nil
end

-- Handles a NATS request, which has a body and no envelope.
function Host:take_request(text, reply)
  local body = json.decode(text)
  local answer
  if type(body) ~= "table" or type(body.type) ~= "string" then
    answer = errors.body(errors.new("malformed_request",
      'expected the body of a message, as in {"type": "read"}'))
  elseif body.type:find("^live_") then
    answer = self:obey(body, reply)
  elseif not self.program then
    answer = errors.body(errors.new("temporarily_unavailable", self.opts.id .. " does not run"))
  else
    body.msg_id = 1
    local ok, line = pcall(json.encode, { src = reply, dest = self.opts.id, body = body })
    if ok then
      self.program:feed(line)
    else
      answer = errors.body(errors.new("malformed_request", line))
    end
  end
  if answer then
    self:tell(reply, answer)
  end
end

-- A message from NATS.
function Host:take_message(text, reply)
  if reply and reply:find("[^!-~]") then
    return self.drops:add(reply, "an inbox has printable ASCII characters only")
  elseif reply then
    return self:take_request(text, clusters.client(reply))
  end
  local src, _, body = live.envelope(text)
  if not src or self.cuts[src] then
    return
  elseif body:find('"live_', 1, true) then
    local request = json.decode(body, false, true) or {}
    if request.type == "live_here" then
      self.here[src] = true
      return request.is_answer or self:call(src, true)
    elseif type(request.type) == "string" and request.type:find("^live_") then
      return self:obey(request)
    end
  end
  if self.program then
    self.program:feed((text:gsub("[\r\n]", " "))) -- JSON may have several lines
  end
end

-- A line from the program. Returns true; or nil and what is wrong with it.
function Host:take_line(line)
  local src, dest, body = live.envelope(line)
  if not src then
    return nil, ("wrote a line that is not a message (%s): %s"):format(dest, line:sub(1, 200))
  elseif dest ~= INIT then
    self:send(dest, line, body)
    return true
  elseif (json.decode(body, false, true) or {}).type ~= "init_ok" then
    return nil, "did not answer init with init_ok: " .. body
  end
  self:say("runs")
  self.is_ready = true
  if self.reset_reply then
    self:tell(self.reset_reply, { type = "live_reset_ok" })
    self.reset_reply = nil
  end
  return true
end

-- Handles the program's output. Returns true; or nil and how it ended.
function Host:take_output()
  local program = self.program
  for line in program.err, program do
    self:say(line)
  end
  for line in program.out, program do
    local ok, why = self:take_line(line)
    if not ok then
      return nil, why
    end
  end
  if not self.is_ready and os.time() > self.started + INIT_TIMEOUT then
    return nil, ("did not answer init within %d s"):format(INIT_TIMEOUT)
  end
  local how = program:ended()
  return not how, how
end

-- The nodes that have not announced themselves yet.
function Host:missing()
  local list = {}
  for _, id in ipairs(self.opts.ids) do
    list[#list + 1] = not self.here[id] and id or nil
  end
  return list
end

-- Announces this node until all others have answered. Then starts the program. Returns as start.
function Host:gather()
  local missing = self:missing()
  if #missing == 0 then
    self.is_complete = true
    self:say("starts: all nodes are here")
    return self:start()
  elseif os.time() ~= self.called then
    self.called = os.time()
    for _, id in ipairs(missing) do
      self:call(id)
    end
    local text = "waits for " .. table.concat(missing, " ")
    if text ~= self.said then
      self:say(text)
      self.said = text
    end
  end
  return true
end

function Host:watch_server()
  local server, trouble = self.cluster.connection:server()
  if trouble and trouble ~= self.trouble then
    self:say("NATS: " .. trouble)
  end
  if server ~= self.server then
    self:say(server and "connected to " .. urls.hide(server)
      or "the server is gone; looking for one")
  end
  self.server, self.trouble = server, trouble
  for _, line in ipairs(self.drops:take(os.time())) do
    self:say(line)
  end
end

--- Runs the node until this program is asked to end, or its own program ends.
-- @tparam process services which runs beside it
-- @treturn[1] boolean true it was asked to end
-- @treturn[2] nil
-- @treturn[2] string why the node ended
function Host:run(services)
  local connection = self.cluster.connection
  while connection:wait(1, services, self.program) do
    self:watch_server()
    for text, reply in connection.next, connection do
      self:take_message(text, reply)
    end
    for line in services.err, services do
      self:say(line)
    end
    local ok, why = true, services:ended()
    if why then
      return nil, "the services: " .. why
    elseif not self.is_complete then
      ok, why = self:gather()
    elseif self.program then
      ok, why = self:take_output()
    elseif self.start_at and os.time() >= self.start_at then
      ok, why = self:start()
    end
    if not ok then
      self:kill()
      self:watch_server()
      if not self.opts.restart then
        return nil, self.opts.id .. " " .. why
      end
      if self.started and os.time() - self.started > LONGEST_DELAY then
        self.delay = FIRST_DELAY
      end
      self:say(("%s; it starts again in %d s"):format(why, self.delay))
      self.start_at = os.time() + self.delay
      self.delay = math.min(2 * self.delay, LONGEST_DELAY)
    end
  end
  self:kill()
  return true
end

return host
