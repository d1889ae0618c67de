-- #full
-- No process of a native program outlives its run.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("the processes of a run in virtual time", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  -- Starts a long run, waits until both nodes have their daemons, and runs a command. There $sim,
  -- $engine and $supervisor are pids. Returns the run's status and output once all have ended.
  local function strike(command)
    sh:write("strike.sh", ([[
children() { cat /proc/"$1"/task/*/children 2>/dev/null; }
family() { for child in $(children "$1"); do echo "$child"; family "$child"; done; }
is_alive() { grep -qs '^State:.[^ZX]' /proc/"$1"/status; }
env --default-signal=INT %s/sim test --virtual-time -w echo --node-count 2 --time-limit 100000 \
  --bin '%s quirks.py daemon' >out 2>&1 &
sim=$!
# The engine; and for each node a supervisor, the program, its child that has ended, and the daemon.
until all=$(family $sim) && [ "$(echo "$all" | wc -l)" = 9 ]; do sleep 0.05; done
set -- $all
engine=$1 supervisor=$2
%s
wait $sim
echo $?
for pid in $all; do while is_alive "$pid"; do sleep 0.05; done; done
cat out
]]):format(sh.root, lab.python, command))
    return sh:run("sh strike.sh", { cwd = sh.folder }).out -- it raises if one stays
  end

  it("end with ^C", function()
    assert.matches("^2\n.*nterrupted", strike("kill -INT $sim"))
  end)

  it("end when the simulator is killed", function()
    assert.equal("137\n", strike("kill -KILL $sim"))
  end)

  it("end when a supervisor crashes", function()
    assert.matches("^2\n.*its%s+supervisor%s+crashed", strike("kill -KILL $supervisor"))
  end)

  it("end when the engine is killed", function()
    assert.matches("^2\n.*its%s+supervisor%s+was%s+killed", strike("kill -KILL $engine"))
  end)
end)
