--- Errors with the order in which one process polls or fills a log, under Jepsen's names.
--
--   poll-skip              a poll begins after the end of the process's last poll of the log, and
--                          skips messages between them
--   late-poll-skip         the same, with an empty poll of the log between the two. Jepsen compares
--                          a poll only with the one right before it
--   nonmonotonic-poll      a poll begins at or before the end of the process's last poll
--   int-poll-skip, int-nonmonotonic-poll  the same within one poll
--   nonmonotonic-send      a message gets an offset at or below that of an earlier one of the same
--                          process
--
-- A process keeps its place in the logs that an assign names again. In other logs it may start at
-- any offset. Messages are compared by rank, see sim.checkers.kafka.versions, since logs may have
-- gaps.
--
-- As in Jepsen, a message at several offsets has only one rank, so its neighbours seem to be out of
-- order. Such an error has the field from-duplicate if the client saw the offsets in order. If
-- the client saw a gap, but the message before or after it is at several offsets, the ranks do not
-- tell which messages it skipped. Such an error has the field from-wrong-offsets.
-- @module sim.checkers.kafka.order

local order = {}

-- The number of ranks from one message of a process to its next one. It should be 1, and is 1 if a
-- rank is unknown.
local function distance(earlier, later)
  return earlier.rank and later.rank and later.rank - earlier.rank or 1
end

local function report(errors, kind, earlier, later, ops, are_offsets_right)
  local log, delta = later.log, distance(earlier, later)
  local skipped = delta > 1 and table.move(log.by_rank, earlier.rank + 1,
    earlier.rank + math.min(delta - 1, errors.listed), 1, {}) or nil
  local is_unclear = skipped and not are_offsets_right
    and (earlier.offsets[2] or later.offsets[2]) ~= nil
  errors:add(kind, ops[#ops], {
    key = log.key, values = { earlier, later }, delta = delta, ops = ops, skipped = skipped,
    ["from-duplicate"] = are_offsets_right or nil, ["from-wrong-offsets"] = is_unclear or nil,
  }, are_offsets_right and -1 or math.abs(delta))
end

local function judge_poll(op, reads, last, errors)
  for _, read in ipairs(reads) do
    local before = last[read.log.key]
    for i, message in ipairs(read.messages) do
      local rank = read.log.rank_of[read.pairs[i][1]] -- of the offset that this poll shows
      local delta = before and distance(before.message, message) or 1
      if delta ~= 1 and not (before.was_empty and delta < 1) then
        local kind = delta < 1 and "nonmonotonic-poll" or before.was_empty and "late-poll-skip"
          or "poll-skip"
        local is_within = before.op == op
        report(errors, is_within and "int-" .. kind or kind, before.message, message,
          is_within and { op } or { before.op, op }, rank == before.rank + 1)
      end
      before = { message = message, op = op, rank = rank }
    end
    last[read.log.key] = before
  end
  for key, shown in pairs(op.result) do
    if last[key] and not shown[1] then
      last[key].was_empty = true
    end
  end
end

local function judge_send(op, message, last, errors)
  local before = last[message.log.key]
  if before and distance(before.message, message) < 1 then
    local are_acknowledged = before.op.outcome == "ok" and op.outcome == "ok"
    report(errors, "nonmonotonic-send", before.message, message, { before.op, op },
      are_acknowledged and before.op.result < op.result)
  end
  last[message.log.key] = { message = message, op = op }
end

local function keep_only(last, keys)
  local kept = {}
  for _, key in ipairs(keys) do
    kept[key] = last[key]
  end
  return kept
end

--- Finds these errors in a history. `found` comes from sim.checkers.kafka.versions.
function order.judge(history, found, errors)
  local processes = {}
  for _, op in ipairs(history) do
    local process = processes[op.process] or { polls = {}, sends = {} }
    processes[op.process] = process
    if op.f == "poll" and op.outcome == "ok" then
      judge_poll(op, found.reads[op], process.polls, errors)
    elseif op.f == "send" and op.outcome ~= "fail" then
      judge_send(op, found.sent[op], process.sends, errors)
    elseif op.f == "assign" and op.outcome ~= "fail" then
      process.polls = keep_only(process.polls, op.value.keys)
      process.sends = keep_only(process.sends, op.value.keys)
    end
  end
end

return order
