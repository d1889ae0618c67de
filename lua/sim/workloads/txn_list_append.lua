--- Workload txn-list-append: transactions that read lists and append to them, `["r", key, null]`
-- and `["append", key, element]`.
-- @module sim.workloads.txn_list_append

local workload = require("sim.workloads.txn").workload("append")
workload.declines = { "txn_conflict", "precondition_failed" }

return workload
