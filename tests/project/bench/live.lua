-- Requests to a node on a real machine, beside those to a program that uses only the library of
-- NATS. Without ./live or nats-server there is nothing to measure.

local json = require "hearsay.json"

local live = {}

local COMMAND = [[
nats-server -a 127.0.0.1 -p -1 -js -sd %s --ports_file_dir %s >/dev/null 2>&1 &
server=$!
until url=$(grep -o 'nats://[^"]*' %s/*.ports 2>/dev/null); do sleep 0.1; done
./live node --nats $url --nodes 1 -- ./node challenges/echo_1.lua 2>/dev/null &
node=$!
until ./live ask n0 '{"type": "live_status"}' --nats $url 2>&1 | grep -q '"is_ready":true'; do
  sleep 0.1
done
%s/nats $url hearsay.demo.n0 '{"type": "echo", "echo": "hello"}' $server $node $(pgrep -P $node)
kill $node $server]]

function live.run(bench)
  if not bench.wants("live, a request")
    or not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    return
  end
  local folder = bench.folder .. "/nats"
  os.execute(("rm -rf %s && mkdir -p %s"):format(folder, folder))
  local pipe = assert(io.popen(COMMAND:format(folder, folder, folder, bench.build)))
  local ours, plain = json.decode(pipe:read("l")), json.decode(pipe:read("l"))
  pipe:close()
  bench.report({ group = "live", name = "live, a request", unit = "us", figure = ours.median_us,
    baseline = plain.median_us })
  bench.report({ group = "live", name = "live, a request, CPU", unit = "us",
    figure = ours.single_cpu_us, baseline = plain.single_cpu_us })
  bench.report({ group = "live", name = "live, 16 at a time, CPU", unit = "us/request",
    figure = ours.crowd_cpu_us, baseline = plain.crowd_cpu_us })
  bench.report({ group = "live", name = "live, 16 at a time", unit = "requests/s",
    figure = ours.rate, baseline = plain.rate, faster = true, target = 0.5 })
end

return live
