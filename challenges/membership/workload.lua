-- The workload `-w membership`, for commands that name this file.
return require "sim.workloads.membership"
