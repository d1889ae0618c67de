-- Published bugs of unchanged servers. lua/docs/figures.md has the score.
--
--   program   must be there. Without `conda` it is Debian 12's, and `version` says which that is.
--             An application has none; its libraries come from npm
--   explore   the server file, and what says which promise it tests; no times and no load
--   shows     a pattern for the verdict line, so that another finding does not count
--   control   the same with the fix, where one can be had
--   style     of explore that finds it. CI searches for the bugs that have one
--   seeds     that its search may take, if over 100
--   by_luck   its search may miss it in another folder. A miss is only reported; `direct` decides
--   shrunk    options of `test` that show the bug
--   cause     words that the story of that run must have
--   direct    options of `test` with which the bug loses a value, and its control does not
--   crash     words of the error with which that run ends instead
--   native    the name of its reproduction without the simulator, see native/run
local POSTGRES = "challenges/servers/postgres.lua --consistency-models serializable"
local MARIADB = "tests/sim/findings/published/mariadb.lua --consistency-models snapshot-isolation"

local function application(name, argument)
  return ("tests/sim/findings/published/applications/app.lua app=%s with=%s")
    :format(name, argument or "default")
end

return {
  { name = "etcd stale read", source = "https://github.com/etcd-io/etcd/issues/20418",
    program = "etcd", version = "3.4.23", explore = "challenges/servers/etcd.lua",
    shows = "linearizable", style = "stale leader", cause = "n2 gets the late",
    shrunk = [=[challenges/servers/etcd.lua -w lin-kv --node-count 3 --time-limit 4 --load
      '[[0,1,"write",{"key":0,"value":1}], [0.989,0,"read",{"key":0}],
      [2.347,0,"write",{"key":0,"value":5}], [3.407,2,"read",{"key":0}]]' --latency 5 --faults
      pause:n2@1-3.7,hold:n0/n2@1-3.703,hold:n1/n2@1-3.708 --strict --seed 19]=] },
  { name = "etcd revoked lease", source = "https://github.com/etcd-io/etcd/issues/15247",
    program = "etcd", version = "3.4.23", explore = "tests/sim/findings/published/etcd_lease.lua",
    shows = "renewed the lease", cause = "wal hang at n2",
    shrunk = [=[tests/sim/findings/published/etcd_lease.lua
      -w tests/sim/findings/published/lease_workload.lua
      --node-count 3 --time-limit 9 --load '[[0.98,1,"put"], [7.85,0,"renew"],
      [8.92,1,"renew"]]' --faults stuck-disk:n2@0.5-8.5 --strict --seed 2]=] },
  { name = "etcd two lock holders", source = "https://github.com/etcd-io/etcd/issues/11456",
    program = "etcd", conda = "etcd", version = "3.4.3",
    explore = "tests/sim/findings/published/etcd_lock.lua",
    shows = "%f[%a]ids?%f[%A]" },
  { name = "PostgreSQL G2-item", source = "https://jepsen.io/analyses/postgresql-12.3",
    program = "postgres", conda = "postgresql", version = "12.3", explore = POSTGRES,
    shows = "G2%-item", style = "dense load", control = { version = "18.6" } },
  { name = "Redis zeros in the AOF", source = "https://github.com/redis/redis/issues/5177",
    program = "redis-server", version = "7.0.15",
    explore = "challenges/servers/redis.lua --also zero-tail", shows = "exited",
    style = "each fault", cause = "the lost appends read as zeros",
    control = { conda = "redis-server", version = "8.8.0", explore = "challenges/servers/redis.lua "
      .. "'flags=--aof-load-corrupt-tail-max-size 4096' --also zero-tail" },
    shrunk = [=[challenges/servers/redis.lua --time-limit 2 --faults zero-tail=write:n0@0.6-1.9
      --load '[[0.7,0,"write",{"key":0,"value":3}]]' --strict --seed 5]=] },

  -- The search was not tuned on these.
  { name = "NATS lost write", source = "https://github.com/nats-io/nats-server/issues/7564",
    program = "nats-server", version = "2.9.10", explore = "tests/sim/findings/published/nats.lua",
    shows = "%f[%a]ids?%f[%A]", cause = "and with it unsynced writes",
    shrunk = [=[tests/sim/findings/published/nats.lua -w unique-ids --node-count 3 --time-limit 20
      --concurrency 2n --load '[[4.3,1,"generate"], [4.7,2,"generate"], [4.8,3,"generate"],
      [4.8,4,"generate"], [5,5,"generate"], [5.3,0,"generate"], [5.4,0,"generate"],
      [5.6,1,"generate"], [5.9,2,"generate"], [5.9,3,"generate"], [6.1,4,"generate"],
      [6.2,5,"generate"], [6.6,0,"generate"], [7.1,0,"generate"], [19.5,3,"generate"]]' --faults
      power-at=write2:n1+n2@6.7-12.7 --strict --seed 1]=] },
  -- Two writers of one row both commit, which shows as G-single or G-nonadjacent.
  { name = "MariaDB repeatable read", source = "https://jepsen.io/analyses/mysql-8.0.34",
    program = "mariadbd", version = "10.11", explore = MARIADB, shows = "G%-[sn]",
    style = "dense load", cause = "the txn of 2.355 s sends",
    control = { explore = MARIADB .. " snapshot=ON" },
    shrunk = [=[tests/sim/findings/published/mariadb.lua -w txn-list-append --node-count 1
      --time-limit 3
      --concurrency 10 --max-writes-per-key 3 --load '[[2.35512,6,"txn",[["r",237,null],
      ["append",238,1]]], [2.36165,7,"txn",[["r",238,null], ["r",240,null]]],
      [2.36327,8,"txn",[["append",240,2]]], [2.37563,2,"txn",[["r",240,null],
      ["append",238,2]]], [2.38016,5,"txn",[["r",238,null]]]]' --client-latency 5 --strict
      --consistency-models snapshot-isolation --seed 3]=] },
  { name = "Consul stale read", source = "https://aphyr.com/posts/316",
    program = "consul", conda = "consul", version = "1.7.3",
    explore = "tests/sim/supervisor/servers/consul.lua reads=default", shows = "linearizable",
    control = { explore = "tests/sim/supervisor/servers/consul.lua" } },

  -- Libraries in small applications. The checklist was made with the first five in mind.
  { name = "pg without error handlers", source = "https://node-postgres.com/apis/pool#error",
    version = "8.23.0", explore = application("bank", "pg-without-handlers"), shows = "exited",
    control = { explore = application("bank", "pg") } },
  { name = "postgres.js crash", source = "https://github.com/porsager/postgres/pull/1155",
    version = "3.4.7", explore = application("bank", "postgres.js"), shows = "exited" },
  { name = "Drizzle leaked client",
    source = "https://github.com/drizzle-team/drizzle-orm/issues/6114",
    version = "0.45.2", explore = application("bank", "drizzle"), shows = "stuck" },
  { name = "ioredis resent command", source = "https://github.com/redis/ioredis#auto-reconnect",
    version = "5.11.1", explore = application("ioredis"), shows = "read", style = "checklist",
    control = { explore = application("ioredis", "no-resend") } },
  { name = "write-file-atomic lost rename",
    source = "https://github.com/npm/write-file-atomic/issues/64",
    version = "6.0.0", explore = application("atomic"), shows = "lost",
    control = { explore = application("atomic", "sync-folder") } },
  { name = "BullMQ deaf worker", source = "https://github.com/taskforcesh/bullmq/issues/4585",
    version = "6.1.2", explore = application("bullmq", "bullmq-6.1.2"), shows = "does not show",
    control = { version = "6.3.13", explore = application("bullmq", "bullmq-6.3.13") } },
  { name = "pg-boss crash", source = "https://github.com/timgit/pg-boss/issues/365",
    version = "8.3.1", explore = application("pg_boss", "pg-boss-8.3.1"), shows = "exited",
    control = { version = "8.4.2", explore = application("pg_boss", "pg-boss-8.4.2") } },
  { name = "Knex leaked connections", source = "https://github.com/knex/knex/issues/1694",
    version = "0.12.1", explore = application("bank", "knex-0.12.1"), shows = "stuck",
    control = { version = "3.1.0", explore = application("bank", "knex-3.1.0") } },
  { name = "node-redis subscriber", source = "https://github.com/redis/node-redis/issues/2032",
    version = "4.0.3", explore = application("node_redis", "redis-4.0.3"), shows = "exited",
    control = { version = "4.7.0", explore = application("node_redis", "redis-4.7.0") },
    seeds = 200, by_luck = true, crash = "Received type string ('pmessage')",
    direct = [=[--time-limit 3 --latency 100 --latency-dist exact --load '[[1.35,0,"add",1]]'
      --faults reset:db@1-1.01,pause:app@1.4-2]=] },

  -- explore found these. We know of no report.
  { name = "Kysely open transaction", source = "tests/sim/findings/published/native/kysely.js",
    version = "0.28.21", explore = application("kysely"), shows = "lost", native = "kysely",
    control = { explore = application("kysely", "no-timeout") },
    direct = [=[--time-limit 6 --concurrency 3 --load '[[1,0,"add",0], [5,1,"add",1]]'
      --faults pause:db@0.5-3.5 --quiet-time 15]=] },
  { name = "TypeORM open transaction", source = "tests/sim/findings/published/native/typeorm.js",
    version = "1.1.4", explore = application("typeorm"), shows = "lost", native = "typeorm",
    control = { explore = application("typeorm", "no-timeout") },
    direct = [=[--time-limit 8 --concurrency 3 --load '[[1,0,"add",0], [6.5,1,"add",1]]'
      --faults pause:db@0.5-5.5 --quiet-time 15]=] },
  { name = "postgres.js unseen changes", source = "tests/sim/findings/published/native/outbox.js",
    version = "4.4.0", explore = application("outbox"), shows = "stuck", native = "outbox",
    control = { explore = application("outbox", "exit") },
    direct = [=[--time-limit 7 --load '[[6,0,"add",1]]'
      --faults power:worker@1-1.5,kill:db@2-2.1]=] },
  { name = "bee-queue spinning worker", source = "tests/sim/findings/published/native/bee_queue.js",
    version = "2.0.0", explore = application("bee_queue"), shows = "spun", native = "bee_queue",
    control = { explore = application("bee_queue", "await-ready") }, by_luck = true,
    direct = [=[--time-limit 4 --latency 50 --load '[[3.5,0,"add",1]]'
      --faults kill:worker@1-1.1,reset:worker@1.33-1.38]=] },
}
