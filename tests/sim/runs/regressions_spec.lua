-- #slow
-- Runs that once failed, each with its cause. Give a new one the --faults and --load that `shrink`
-- prints: the faults that --nemesis draws for a seed change between releases.
local bench = dofile("tests/helpers/bench.lua")

describe("once", function()
  it("a leaf that was restarted never got the values that its hub had sent it before", function()
    -- The hub went on from what the leaf had confirmed before it was killed. The same run showed
    -- two more: a leaf's first outbox after a restart was taken for its first one before, and a
    -- hub that came back with nothing was not sent what its leaves had once told it.
    bench.same_in_the_end(bench.run("challenges/broadcast_3d.lua", "--node-count 5 --rate 40 "
      .. "--time-limit 30 --latency 100 --seed 3 --faults kill:n4+n2@0-4.599978,"
      .. "kill:n4+n3@9.76395-12.716325,kill:n2+n0+n3@12.784021-18.072161,"
      .. "kill:n4@22.921416-27.863356"))
  end)

  it("a leaf took eight seconds to repeat itself, since its hub had stood still", function()
    -- Messages that had waited for the hub inflated the estimated delay.
    bench.same_in_the_end(bench.valid("challenges/broadcast_3e.lua", "--node-count 4 --rate 20 "
      .. "--time-limit 5 --latency 100 --latency-dist exponential --topology total "
      .. "--seed 428 --faults partition#1@0-0.923896,pause:n3+n0@0-6.140185,"
      .. "one-way:n0+n3@0-3.72979,loss@0-6.140185,reorder@0-3.826924,spike@0-3.25195,"
      .. "partition:n2@1.286349-6.140185,spike@4.307851-6.140185"))
  end)

  it("a hub never sent a value again, since only a lost resend had carried it", function()
    -- A late ack of the older values made the link believe that it had nothing left to do.
    bench.valid("challenges/broadcast_3d.lua", "--node-count 5 --topology tree --time-limit 3 "
      .. [=[--concurrency 6n --load '[[0.161642,1,"broadcast",1],[0.278821,3,"broadcast",2],]=]
      .. [=[[0.451907,4,"broadcast",3],[0.996933,8,"broadcast",4],[1.033093,9,"broadcast",5]]' ]=]
      .. "--latency 1 --latency-dist exact --no-head-of-line --faults loss@0-1.999785,"
      .. "pause:n0@0.000001-0.315411,pause:n3@0.278822-1.158436,"
      .. "delay=hub_down:n0/n3@0.315412-1.517414,delay=hub_down:n0/n4@0.315412-1.517414,"
      .. "delay=hub_down:n0/n1@0.496042-1.698044,pause:n4@1.033108-1.433059,"
      .. "pause:n0@1.096042-2.283046,loss@2.213705-2.806905 --strict --seed 67")
  end)

  it("two nodes never began to serve, since answers to first messages were lost", function()
    -- Each had told the other its session, and then neither had anything new to say.
    bench.valid("challenges/kafka_5c.lua", "--node-count 4 --rate 50 --time-limit 5 --latency 100 "
      .. "--faults loss@0-2.985666 --seed 18")
  end)

  it("a node with an empty disk told a leap of its clock, which its next restart forgot", function()
    -- It then gave offsets below what it had told, and polls had shown what is after them.
    local run = bench.valid("challenges/variants/kafka_5c_durable.lua", "--node-count 2 "
      .. "--time-limit 3 --faults kill:n1@1-1.2,partition:n1@1-2.1 "
      .. [=[--load '[[0.1,0,"send",{"key":"k","msg":1}],[0.2,0,"send",{"key":"k","msg":2}],]=]
      .. [=[[2,1,"send",{"key":"k","msg":3}]]']=])
    assert.is_true(run.history[3].result > run.history[2].result)
  end)

  local SEND = [=[--node-count 1 --latency 5 --load '[[1,0,"send",{"key":"k","msg":7}]]' ]=]

  it("a send was refused whose cas had timed out, as nothing could be read after that", function()
    local run = bench.valid("challenges/kafka_5b.lua", SEND .. "--time-limit 12 "
      .. "--faults drop=cas_ok:lin-kv/n0@1-2,hold:n0/lin-kv@1.1-12")
    assert.same({ 1, "info" }, { run.faults[1].effects, run.history[1].outcome })
  end)

  it("an append was refused before its client gave up, which then skipped what it had polled",
    function()
      local run = bench.valid("challenges/kafka_5b.lua", SEND .. "--time-limit 7 "
        .. "--faults hold:n0/lin-kv@0.9-5.7")
      assert.equal("ok", run.history[1].outcome)
    end)

  it("a late answer to a request of before a kill was taken for one to a request of after it",
    function()
      -- Requests were numbered from 1 at each start.
      local run = bench.valid("tests/sim/right/lin_kv_proxy.lua", "-w lin-kv --node-count 2 "
        .. "--concurrency 2n --latency 5 --time-limit 3 --faults hold:lin-kv/n0@0.9-2.2,"
        .. [=[kill:n0@1.2-1.4 --load '[[0,1,"write",{"key":0,"value":1}],]=]
        .. [=[[0.3,1,"write",{"key":1,"value":2}],[1,0,"read",{"key":0}],]=]
        .. [=[[2,2,"read",{"key":1}]]']=])
      assert.equal(2, run.history[4].result)
    end)

  it("followers woke up to old heartbeats, and refused to elect their sender again", function()
    bench.valid("challenges/lin_kv.lua", "--node-count 5 --concurrency 10 --rate 100 "
      .. "--time-limit 20 --latency 10 --faults pause:n2+n1+n4@0-19.583128 --seed 3")
  end)

  it("a client gave up on a poll that reads each message by a request #slow", function()
    -- Maelstrom takes 3 s for it, and a request took twice as long here.
    bench.valid("tests/sim/runs/long_reader.lua", "-w echo --node-count 2 --concurrency 2n "
      .. "--rate 4 --time-limit 1")
  end)
end)
