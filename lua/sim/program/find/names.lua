-- Guesses the challenge from a name such as "ch3a-broadcast", "kafka/b" or "g_counter.rs".
--
-- If the hints in a name conflict, the last part of the path wins over its parents. A number wins
-- over a word only if a letter follows it, as in "3b", or if a word of the same challenge confirms
-- it. The reason is that a bare number may just order the folders, as in "04-multi-node-broadcast".

local lists = require "sim.base.lists"

-- A topic is a workload, its challenge number, and the patterns of names that suggest it. The
-- patterns match a lower-case name with spaces around each word and number. When a topic matches,
-- the workload in its `hides` is ignored: "pn counter" must not also suggest g-counter.
local TOPICS = {
  { "txn-list-append", nil, "list append", "datomic", hides = "txn-rw-register" },
  { "pn-counter", nil, " pn ?counter", hides = "g-counter" },
  { "g-set", nil, " g ?set ", "grow ?only ?set", hides = "g-counter" },
  { "lin-kv", nil, " lin ?kv ", " raft " },
  { "echo", "1", "echo" },
  { "unique-ids", "2", "uniq", " [gu]?uids? ", " ids? ", " generate ", " idgen " },
  { "broadcast", "3", "broadcast", " bcast " },
  { "g-counter", "4", "counter", "grow ?only" },
  { "kafka", "5", "kafka" },
  { "txn-rw-register", "6", " txn?s? ", "transaction", "totally ?available", " kv ?store " },
}

-- For each challenge number, the words of a title that imply the challenge's letter. For example,
-- "fault tolerant" implies 3c. The first match wins.
local TITLES = {
  ["3"] = { { "efficien.* 2 ", "e" }, { "efficien.* ii ", "e" }, { "efficien", "d" },
    { " fault", "c" }, { "multi", "b" }, { "single", "a" } },
  ["5"] = { { "efficien", "c" }, { "multi", "b" }, { "single", "a" } },
  ["6"] = { { "uncommitted", "b" }, { "committed", "c" }, { "single", "a" } },
}

-- A bare number names a challenge only after one of these words, so not in "python3" or "v2".
local BEFORE_NUMBER = { "", "c", "ch", "chall", "challenge", "challenges", "task", "problem", "cmd",
  "bin", "src", "maelstrom", "mine" }

-- Words that people join without a separator, as in "gcounter" and "echoserver".
local JOINED = lists.matches([[echo uniq unique uniqueness id uid uuid broadcast broadcaster
  broadcasting counter grow only set kafka transaction transactional totally available list append
  datomic g pn s v a b c d e my go rs py js maelstrom gossip challenge node server service handler
  app main single multi fault tolerant efficient simple distributed crdt kv style log gen generator
  generation]], "%l+")

local names = {}

-- Returns whether a word consists entirely of JOINED words, as "gcounter" does and "encounters"
-- does not.
local function is_joined(word)
  return word == "" or lists.find(JOINED, function(known)
    return word:sub(1, #known) == known and is_joined(word:sub(#known + 1))
  end) ~= nil
end

-- Returns the position of the first match of a pattern that is not inside an unrelated word. For
-- example, "counter" matches in "gcounter" but not in "encounters".
local function find_words(text, pattern)
  for from, to in text:gmatch("()" .. pattern .. "()") do
    local first = text:sub(1, from):match("%a*$") .. text:match("^%a*", from + 1)
    local last = text:sub(1, to - 1):match("%a*$") .. text:match("^%a*", to)
    if (text:find("^ ", from) or is_joined(first)) and (pattern:find(" $") or is_joined(last)) then
      return from
    end
  end
end

local function normalized(name)
  local words = lists.matches(name:gsub("(%l)(%u%l)", "%1 %2"):lower():gsub("%d+", " %0 "), "%w+")
  return " " .. table.concat(words, " ") .. " "
end

-- Returns the TOPICS entries whose patterns match a file or folder name, in the order of the
-- matches.
local function topics_by_word(text)
  local found, place, is_hidden = {}, {}, {}
  for rank, topic in ipairs(TOPICS) do
    for i = 3, #topic do
      local at = find_words(text, topic[i])
      if at and not place[topic] and not is_hidden[topic[1]] then
        table.insert(found, topic)
        place[topic], is_hidden[topic.hides or ""] = at * #TOPICS + rank, true
      end
    end
  end
  table.sort(found, function(a, b) return place[a] < place[b] end)
  return found
end

local function with_number(number)
  return lists.filter(TOPICS, function(topic) return number and topic[2] == number end)[1]
end

-- Returns the TOPICS entry for the challenge number in a file or folder name, such as broadcast for
-- "ch 3". Returns nil if the name has no challenge number.
local function topic_by_number(text)
  local before, number = text:match("(%w*) 0?([1-6]) ")
  return lists.contains(BEFORE_NUMBER, before) and with_number(number) or nil
end

-- Returns the TOPICS entries that the components of a path suggest, the likeliest first.
local function topics_of(parts)
  local by_word, by_number, confirmed
  for i = #parts, 1, -1 do
    local certain = with_number(parts[i]:match(" 0?([356]) [a-e] "))
    if certain then
      return { certain }
    end
    local words, number = topics_by_word(parts[i]), topic_by_number(parts[i])
    if lists.contains(words, number) and not confirmed then
      confirmed = number
      by_word = by_word or { number }
    end
    by_word, by_number = by_word or words[1] and words, by_number or number
  end
  local topics = {}
  if lists.contains(by_word or {}, by_number) then
    return { by_number }
  end
  for _, group in ipairs({ { confirmed }, by_word or {}, { by_number } }) do
    lists.append(topics, lists.filter(group, function(topic)
      return not lists.contains(topics, topic)
    end))
  end
  return topics
end

local function letter_of(text, number)
  if not TITLES[number] then
    return nil
  end
  local without_prefix = text:gsub(" c( 0?" .. number .. " )", "%1") -- as in c3, for challenge 3
  local letter = text:match("^.* 0?" .. number .. " ([a-e]) ")
    or without_prefix:match("^ .* ([a-e]) ")
  for _, title in ipairs(TITLES[number]) do
    letter = letter or text:find(title[1]) and title[2] or nil
  end
  return letter
end

---@class sim.Reading
---@field workload string
---@field challenge string? such as "3b", if the name says which part of the challenge it is

--- Returns every workload and challenge that a name may refer to, the likeliest first.
---@param name string a path inside a project, without the extension
---@return sim.Reading[]
function names.readings(name)
  local parts = lists.map(lists.matches(name, "[^/]+"), normalized)
  local text = normalized(name)
  local topics = topics_of(parts)
  if not topics[1] then -- as in "part3/b"
    topics[1] = with_number(text:match(" 0?([356]) [a-e] "))
  end
  return lists.map(topics, function(topic)
    local letter = letter_of(text, topic[2])
    return { workload = topic[1], challenge = letter and topic[2] .. letter }
  end)
end

--- Returns the workload and the challenge that a name most likely refers to, or nil for no match.
---@param name string
---@return string? workload
---@return string? challenge
function names.read(name)
  local first = names.readings(name)[1] or {}
  return first.workload, first.challenge
end

return names
