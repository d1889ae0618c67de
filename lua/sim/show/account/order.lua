--- Decides the order of the items of a result, and which item explains another. Every command, the
--- report and the JSON keys follow this one table.
---
--- Each item has a topic, which is the key of its row in the table. The record of a finding names
--- the topic of its items (sim.show.account.wordings). A finding gets several topics if the
--- recorded facts tell its cases apart, as they do for a value that the network dropped and a value
--- that no node passed on. The topics "cause", "symptom", "warning" and "remark" suit any finding
--- that needs no place of its own.

local copy_of = require "sim.base.copy"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@alias sim.Topic
---| "simulator limit"
---| "script error" # an error that the headline names
---| "disconnected graph"
---| "problem" # whatever ended the run, such as a crash
---| "start" # a node did not serve, since its on_init had not returned
---| "other script error"
---| "repeated error" # a failed operation or a problem that only quotes the script's error
---| "refused message" # a message without a handler, or without a field that its handler declares
---| "misread" # a script read a name or a field that does not exist
---| "no reply" # a handler returned nothing for every request, and someone waited
---| "silence"
---| "cause"
---| "no success"
---| "reason" # what a search has learned about the cause of its failure
---| "lost update" # a node overwrote data at a service, and the checker misses that data
---| "deciding defect" # a wrong result for which the run did not wait for missing values
---| "dropped value" # the network dropped the last message with a lost value
---| "late value" # a lost value arrived after the final read
---| "lost value"
---| "doubt" # a reason for the mark "!" of several runs
---| "warning"
---| "node warning" # a line that a script has logged as a warning
---| "wrong result"
---| "symptom"
---| "missed limit"
---| "defect" # a wrong result that does not refute the history, such as a value that is read twice
---| "history warning"
---| "aside" # a warning that does not count against a pass
---| "journal" # the log of messages is full
---| "difference" # the nodes' data differ in the end
---| "stack"
---| "condition" # a condition of the run that the user must know, such as a check that was off
---| "leniency" # the program relies on something that only the simulator provides
---| "remedy"
---| "output" # the nodes have printed something
---| "history note"
---| "overwrites" # a node wrote a key of a service that had changed since its read
---| "dead tasks"
---| "unfinished" # handlers of clients' requests that still ran at the end
---| "pending"
---| "failed cas" # handlers acknowledged writes although their last cas had failed
---| "time-outs" # calls gave up before their replies came
---| "mute nodes" # some nodes left their clients without a reply, and the history is wrong
---| "waited"
---| "remark"
---| "figure"

--- A "cause" names a mistake in the program, and a "symptom" shows its effect on clients. A "limit"
--- is a limit of a challenge that the run has missed. A "remedy" names an option that accepts the
--- behaviour. A "note" may help, but proves nothing.
---@alias sim.ItemRole "cause"|"symptom"|"limit"|"warning"|"remedy"|"note"|"figure"

---@class (exact) sim.TopicEntry
---@field topic sim.Topic
---@field role sim.ItemRole
---@field explains sim.Topic[]? the topics that add nothing once this topic is shown. Only --verbose
---   and the report show them
---@field after_pass "warning"|"hint"|nil how `challenge` prints this topic after a run that
---   passes. A "warning" is listed with the run's doubt if it has one, and otherwise like a "hint"
---@field follows_story boolean? true if a story does not tell this topic, so it is shown after one
---@field keeps_symptoms boolean? true for a cause that may have nothing to do with the symptoms
---@field is_vague boolean? true for a symptom that only says that an operation has failed
---@field is_incidental boolean? true if it never helps to explain a failure. A screen then leaves
---   it to --verbose and the report

local order = {}

---@type sim.TopicEntry[]
local TOPICS = {
  { topic = "simulator limit", role = "warning", follows_story = true },
  { topic = "script error", role = "cause", after_pass = "warning",
    explains = { "repeated error", "lost value", "history warning", "history note", "pending",
      "waited" } },
  { topic = "disconnected graph", role = "cause",
    explains = { "lost value", "missed limit", "node warning", "wrong result", "history warning",
      "history note", "pending", "waited" } },
  { topic = "problem", role = "cause" },
  { topic = "start", role = "cause", after_pass = "warning",
    explains = { "no success", "node warning", "history warning" } },
  { topic = "other script error", role = "cause", after_pass = "warning" },
  { topic = "refused message", role = "cause", after_pass = "warning" },
  { topic = "misread", role = "cause", after_pass = "hint" },
  { topic = "no reply", role = "cause", after_pass = "hint", keeps_symptoms = true },
  { topic = "reason", role = "cause", follows_story = true },
  { topic = "cause", role = "cause", after_pass = "warning", follows_story = true },
  { topic = "silence", role = "cause" },
  { topic = "repeated error", role = "symptom", is_vague = true },
  { topic = "no success", role = "symptom", is_vague = true },
  { topic = "lost update", role = "cause", follows_story = true },
  { topic = "deciding defect", role = "symptom",
    explains = { "dropped value", "late value", "lost value", "wrong result", "missed limit",
      "difference", "pending" } },
  { topic = "dropped value", role = "symptom", explains = { "missed limit", "difference" } },
  { topic = "late value", role = "symptom", explains = { "difference" } },
  { topic = "lost value", role = "symptom", explains = { "missed limit", "difference" } },
  { topic = "doubt", role = "warning", follows_story = true },
  { topic = "warning", role = "warning", after_pass = "warning" },
  { topic = "node warning", role = "warning", after_pass = "hint" },
  { topic = "wrong result", role = "symptom", explains = { "missed limit" } },
  { topic = "symptom", role = "symptom" },
  { topic = "missed limit", role = "limit" },
  { topic = "defect", role = "symptom" },
  { topic = "history warning", role = "warning", after_pass = "warning" },
  { topic = "aside", role = "warning" },
  { topic = "journal", role = "warning", is_incidental = true },
  { topic = "difference", role = "warning" },
  { topic = "stack", role = "warning" },
  { topic = "condition", role = "warning", follows_story = true },
  { topic = "leniency", role = "warning", after_pass = "hint" },
  { topic = "remedy", role = "remedy", follows_story = true },
  { topic = "output", role = "note" },
  { topic = "history note", role = "note" },
  { topic = "overwrites", role = "note", follows_story = true },
  { topic = "dead tasks", role = "note" },
  { topic = "unfinished", role = "note", after_pass = "hint" },
  { topic = "pending", role = "note", follows_story = true },
  { topic = "failed cas", role = "note", follows_story = true },
  { topic = "time-outs", role = "note", follows_story = true },
  { topic = "mute nodes", role = "note" },
  { topic = "waited", role = "note" },
  { topic = "remark", role = "note" },
  { topic = "figure", role = "figure", is_incidental = true },
}

---@type table<sim.Topic, sim.TopicEntry>
local BY_TOPIC = {}
for _, entry in ipairs(TOPICS) do
  BY_TOPIC[entry.topic] = entry
end

--- Returns the row of the table for a topic.
---@param topic sim.Topic
---@return sim.TopicEntry
function order.entry(topic)
  return (assert(BY_TOPIC[topic], "not the topic of an item"))
end

---@param explainers table<string, sim.Topic> the topic that explains each topic or code
---@param explained string[]?
---@param topic sim.Topic
local function add_explained(explainers, explained, topic)
  for _, name in ipairs(explained or {}) do
    explainers[name] = explainers[name] or topic
  end
end

--- Returns copies of the items in their final order, each with its `role` and `explained_by`. Items
--- of one topic keep their order. An item explains only later items, and none if it is explained
--- itself.
---@param items sim.AccountItem[]
---@return sim.AccountItem[]
function order.arrange(items)
  local by_topic, arranged, of_topic, of_code = {}, json.array(), {}, {}
  for _, item in ipairs(items) do
    lists.add(by_topic, order.entry(item.topic).topic, item)
  end
  for _, entry in ipairs(TOPICS) do
    for _, item in ipairs(by_topic[entry.topic] or {}) do
      local copy = copy_of(item, { role = entry.role })
      copy.explained_by = of_topic[entry.topic] or item.code and of_code[item.code]
      table.insert(arranged, copy)
      if not copy.explained_by then
        add_explained(of_topic, entry.explains, entry.topic)
        add_explained(of_code, item.explains, entry.topic)
      end
    end
  end
  return arranged
end

--- Chooses the one symptom that a screen shows below a cause: the symptom from which the others
--- follow, or else the first that is not vague. Returns the other symptoms. There are none if no
--- cause is known, since any symptom may then be the clue.
---@param items sim.AccountItem[] arranged items
---@return string[] # the `symptom` of their items
function order.other_symptoms(items)
  if not lists.find(items, function(item)
    return item.role == "cause" and not order.entry(item.topic).keeps_symptoms
  end) then
    return {}
  end
  local symptoms = lists.filter(items, function(item)
    return item.symptom and not item.explained_by
  end)
  local shown = lists.find(symptoms, function(item) return item.is_direct end)
    or lists.find(symptoms, function(item) return not order.entry(item.topic).is_vague end)
    or symptoms[1]
  return lists.distinct(lists.map(symptoms, function(item)
    return item.symptom ~= shown.symptom and item.symptom or nil
  end))
end

return order
