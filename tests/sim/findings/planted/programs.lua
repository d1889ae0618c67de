-- Programs that plant their own bugs with bug=NAME: the protocols here, and the adapters of
-- challenges/examples. Each gives records as bugs.lua does, and one that `is_unchanged`.

local shell = dofile("tests/helpers/shell.lua")

local programs = {}

-- Each has its bugs, and those among them that explore must find in any case.
local PROTOCOLS = {
  { name = "caspaxos", folder = "challenges/examples",
    easy = { half = true, read_skips_accept = true },
    "promise_unsynced", "accept_unsynced", "accept_keeps_promise", "half", "read_skips_accept",
    "failed_cas_skips_accept", "retry_after_accept" },
  { name = "chain", has_no_facts = true, has_marks = true, easy = { early_tail = true },
    "stale_tail", "early_tail", "old_epoch", "skips_gap", "dirty_refusal" },
  { name = "viewstamped", has_no_facts = true, has_marks = true, easy = {},
    "longest_log", "late_prepare", "truncates_early", "keeps_old_log", "stale_start_view" },
  { name = "slots", has_marks = true, easy = { ignores_promise = true, shared_ballots = true },
    "ignores_promise", "accept_keeps_promise", "old_prepare_counts", "old_accept_counts",
    "duplicate_counts", "shared_ballots", "takes_any_value" },
  -- The search was not tuned on these two.
  { name = "coherence", has_no_facts = true, has_marks = true, easy = {},
    "late_fill", "gives_up", "no_dedup", "old_ack", "fill_in_write" },
  { name = "two_phase", options = " -w txn-list-append", has_no_facts = true, has_marks = true,
    easy = {},
    "frees_reads", "shard_times_out", "prepares_again", "presumes_abort", "silence_is_yes" },
}

local LIBRARIES = { "etcd", "hashicorp", "libraft" }
local LIBRARY_BUGS = { easy = { retry_twice = true },
  "local_read", "late_sync", "retry_twice", "vote_not_stored" }

-- `fill` completes a record. It gets the argument that plants the bug, or "".
local function add(bugs, group, names, fill)
  for i = 0, #names do
    local bug = { name = group .. " " .. (names[i] or "unchanged"), group = group, edits = {},
      is_unchanged = i == 0, is_hard = not names.easy[names[i]] }
    fill(bug, names[i] and " bug=" .. names[i] or "")
    bugs[#bugs + 1] = bug
  end
end

function programs.protocols()
  local bugs = {}
  for _, protocol in ipairs(PROTOCOLS) do
    add(bugs, protocol.name, protocol, function(bug, argument)
      bug.arguments = ("%s/%s.lua%s%s")
        :format(protocol.folder or "tests/sim/findings/planted/protocols",
        protocol.name, argument, protocol.options or "")
      bug.has_no_facts, bug.has_marks = protocol.has_no_facts, protocol.has_marks
    end)
  end
  return bugs
end

--- Builds the adapters, and leaves out those whose packages are missing.
function programs.libraries()
  local bugs = {}
  for _, name in ipairs(LIBRARIES) do
    local is_built, _, status = os.execute("tests/sim/findings/libraries/build " .. name)
    assert(is_built or status == 77, "cannot build the adapter " .. name)
    if is_built then
      add(bugs, name, LIBRARY_BUGS, function(bug, argument)
        local command = "build/libraries/" .. name .. argument
        -- libraft 0.15 can commit an entry that only its leader has, so it may fail without a
        -- planted bug. A follower may also stop answering its leader, for an unknown reason.
        bug.may_fail = name == "libraft"
        bug.arguments = "-w lin-kv --bin " .. shell.quote(command)
        bug.without_facts = "-w lin-kv --bin " .. shell.quote(command .. " facts=false")
      end)
    end
  end
  return bugs
end

return programs
