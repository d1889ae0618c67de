--- The receiving side of a link's repair, in which a peer sends this node the values that it lacks.
--- Answers the peer's requests to compare sets, and merges the values that arrive.

local arrivals = require "hearsay.internal.arrivals"
local backlog = require "hearsay.backlog"
local groups = require "hearsay.gossip.link.group"
local turns = require "hearsay.gossip.link.turns"

local MAX_WAIT = 10 -- seconds that a request may wait for a turn

local receiver = {}

--- Answers `link_compare` with the size of our set and summaries of the requested hash ranges. If
--- the request has the field `patience`, the peer also asks for a turn, that is, for permission to
--- repair our set. We wait up to `patience` seconds for a free turn, and reply `is_busy` if there
--- is none.
---@param src string
---@param body table
---@return table reply
function receiver.answer_comparison(src, body)
  local group = groups.receiving[body.kind]
  local reply = { type = "link_compare_ok", session = groups.session() }
  if not group or not group.links[src] then
    return reply
  end
  local its_turns = turns.of(group.whole)
  if body.patience and not its_turns:enter(src, math.min(body.patience, MAX_WAIT)) then
    reply.is_busy = true
  else
    its_turns:renew(src)
    reply.size, reply.summaries = #group.whole, backlog.summarize(group.whole, body.ranges)
  end
  return reply
end

--- Handles `link_done`, by which a peer says that it has finished repairing our set. This frees the
--- peer's turn for another peer.
---@param src string
---@param body table
function receiver.end_turn(src, body)
  local group = groups.receiving[body.kind]
  if group then
    turns.of(group.whole):leave(src)
  end
end

-- Adds the values of a repair message to the set under repair. Returns how many were new.
---@param link hearsay.gossip.Link
---@param values any[]
---@param has_turn boolean
---@return integer
local function merge(link, values, has_turn)
  local whole, is_one_set = link.group.whole, link.group.mode == "one_set"
  local before, count = #whole, backlog.merge(whole, values)
  if is_one_set then
    link:skip(before)
  end
  -- A repair without a turn only means that the link is slow, not that this node was out of date.
  -- Our other peers may lack its values too, so with one set we forward them as ordinary new
  -- values.
  if has_turn or not is_one_set then
    groups.note_recovered(whole, before, link.id)
  end
  return count
end

--- Merges the values of one message (a *part*) of the peer's repair. Acknowledges the message,
--- unless the peer has since begun a newer repair attempt.
---@param link hearsay.gossip.Link
---@param body table the part; its field `link_repair` is {attempt, from, version, has_turn}
---@param is_for_us boolean false if the part was meant for an earlier session of this node
---@return integer count how many of the values were new
function receiver.take_part(link, body, is_for_us)
  local part = body.link_repair
  if not (type(part) == "table" and math.type(part[1]) == "integer"
    and math.type(part[2]) == "integer" and math.type(part[3]) == "integer") then
    error(select(2, require("hearsay.malformed")(body.type, '"link_repair" to be three integers',
      part)), 0)
  end
  local attempt, from, version, has_turn = part[1], part[2], part[3], part[4] == true
  local count = merge(link, body.values, has_turn)
  local must_stop = has_turn and #body.values > 0
    and turns.of(link.group.whole):note_part(link.id, #body.values, count) or nil
  if not is_for_us then
    groups.send_ack(link, body, 0, attempt, must_stop)
    return count
  end
  local inbox = link["hearsay.inbox"]
  if not inbox.parts or attempt > inbox.parts.attempt then
    inbox.parts = { attempt = attempt, arrivals = arrivals.new() }
  end
  if attempt == inbox.parts.attempt then
    inbox.parts.arrivals:take(from, version)
    groups.send_ack(link, body, inbox.parts.arrivals.got, attempt, must_stop)
  end
  return count
end

return receiver
