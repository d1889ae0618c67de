---@meta hearsay.gossip.link
-- Written by `make docs`.

---A link sends the values of a set to one other node, and repeats them until they are confirmed.
---
---    local durable = require "hearsay.durable"
---    local link = require "hearsay.gossip.link"
---    local node = require "hearsay"
---    local seen = require "hearsay.seen"
---
---    local values = durable.keep("values", seen.new())
---    local links = link.all(values)
---    link.on(links, "news")
---
---    node.every(1, function() -- sends each peer what it lacks
---      for _, id in ipairs(node.peers) do
---        links[id]:greet() -- or the peers of a restarted node may never notice it
---        if links[id]:is_due(2) then links[id]:send("news") end
---      end
---    end)
---
---    node.on("note", { note = "any" }, function(msg)
---      return { type = "note_ok", is_new = values:add(msg.body.note) }
---    end)
---
---The network may lose, delay, duplicate or reorder messages, and a node may restart with an empty
---set. A link decides what to send to its *peer* in spite of that, and a *policy* decides when. The
---policies of hearsay.gossip are built on links, and yours can be.
---
---**The rule:** while the peer lacks a value that it should get, a timer or a round will send that
---value, even if no further value is ever added. The link keeps track of this work, and `is_due`
---stays true, or becomes true again, until the work is done. So a policy needs no code for a lost
---message or a full window. It only has to `greet` its peers, so that they notice a restart, and to
---`send` whenever a regular call of `is_due` says so. A policy that prefers to delay news and acks
---need not use `is_due`. It then calls `wake` for a new value, or `send` if `can_send` is true, and
---it sends regularly while `is_asked` or `is_overdue` is true.
---
---After a restart or an outage, a link *repairs*: it compares the two sets, and sends only the
---difference. The arguments of `link.all` choose the mode:
---
---    one_set     news and repairs come from the same set: link.all(set)
---    two_sets    news comes from one set, repairs from another: link.all(set, into, whole)
---    no_repair   all values travel as news: link.all(set, into)
---@class hearsay.gossip.link
local link = {}

---The session of this node: versions from before a restart mean nothing. Call after init.
---@return integer # the same number until the node ends
function link.session() end

---Makes a table of links to the nodes of the cluster. It creates each link on first use. Call it
---in the script's main part.
---
---Fields that a policy may read: `id` of the other node, and its `place` in node.ids; `theirs`, its
---session, nil until it has sent something; `heard_at` and `sent_at`, times; `got`, the version of
---its set that is here; `is_asked`, whether it waits for a message; and versions of our set:
---`sent`, and `confirmed`. Its other fields are private. You may add your own, under other names.
---@param set hearsay.seen.seen the values to send
---@param into? hearsay.seen.seen (default set) takes the values that arrive
---@param whole? hearsay.seen.seen the set that repairs compare and fill, if `into` is not `set`; without it such links do not repair. A node that has these values must need nothing of `set`. Messages with its values have the field `link_repair`
---@return table # node id to link
function link.all(set, into, whole) end

---Receives the messages of a type on some links. Ignores senders outside of the cluster.
---@param links table from link.all
---@param kind string type of the messages
---@param after? fun(link:table,body:table,count:integer) runs when a link has received a message, of which `count` values were new
---@param more? table further fields of the messages, as for node.on
function link.on(links, kind, after, more) end

---As `link.on`, for a policy that any script may use. If the script handles this type itself, the
---links send "hearsay." and the type.
---@param links table
---@param kind string
---@param after? fun(link:table,body:table,count:integer)
---@param more? table
function link.on_own(links, kind, after, more) end

---Whether to `greet` now. It is true from 2 s after all nodes have started, since a cluster with
---values to spread has met by then.
---@return boolean
function link.is_time_to_greet() end

---@class hearsay.gossip.link.Link
local a_link = {}

---Makes messages due until the other node has answered, also if there are no values. So the other
---node notices that this one was restarted. They are not due before `node.all_started()`.
---@param again? boolean also greet a node that has sent something before
function a_link:greet(again) end

---Makes messages due until the other node's policy has answered, also if there are no values.
---`silence` counts from now, unless it is counting already.
function a_link:expect_answer() end

---Sends the values that the other node was not sent yet, and confirms what has arrived.
---@param kind string type of the message
---@param more? table|function further fields of the message; or a function that gets the link and returns them, if they must be fresh in each message
function a_link:send(kind, more) end

---As `send`, but waits for the reply, which `link.on` sends. Call it in a loop while `is_behind`.
---@param kind string type of the message
---@param timeout number seconds; it waits longer if the measured round trips need that
---@return boolean # whether the other node has answered
function a_link:request(kind, timeout) end

---Confirms what has arrived, for a policy that carries confirmations in messages of its own. The
---other node gives the three results to `confirm`.
---@return integer # our session
---@return integer? # the other node's
---@return integer # how many of its values have arrived
function a_link:receipt() end

---Whether there is a value that the other node was not sent yet.
---@return boolean
function a_link:has_news() end

---Whether the other node may lack a value, or has not answered a greeting.
---@return boolean
function a_link:is_behind() end

---Whether the other node waits for a confirmation.
---@return boolean
function a_link:owes() end

---Whether the last message was sent long ago and is still unconfirmed.
---@param retry number seconds; more if the measured round trips need that
---@return boolean
function a_link:is_overdue(retry) end

---Whether there is any reason to send a message now.
---@param retry number seconds after which a node that has not confirmed its values is asked again
---@return boolean
function a_link:is_due(retry) end

---Whether there is news, and the link is not waiting for room already.
---@return boolean
function a_link:can_send() end

---Makes one message due, even if there is nothing to say.
function a_link:wake() end

---How long the other node has left our messages unconfirmed.
---@return number # seconds; 0 when everything is confirmed
function a_link:silence() end

---Lets `silence` count from the next message with values.
function a_link:forget_silence() end

---Takes a confirmation, and ignores one that is about an earlier session of either side. If the
---other node has not noticed our restart, the link greets it again.
---@param theirs integer the other node's session
---@param of? integer the session of ours that it means
---@param got integer how many of our values it has
---@overload fun(self: hearsay.gossip.link.Link, theirs: integer, got: integer)
function a_link:confirm(theirs, of, got) end

---Notes that the values after a version came from the other node, so it will not get them back.
---@param before integer a version of our set
function a_link:skip(before) end

return link
