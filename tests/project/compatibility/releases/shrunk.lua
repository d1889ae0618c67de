-- The commands that the release's explore printed for a shrunk failure still fail today. They list
-- their faults and operations, but the seed still draws latencies, so another seed may be needed.

local shell = dofile("tests/helpers/shell.lua")

local SEEDS = 20 -- that are tried

local BROKEN = {
  "broadcast_fire_and_forget.lua -w broadcast", "counter_fire_and_forget.lua -w g-counter",
  "kafka_apart.lua -w kafka", "lin_kv_split_cas.lua -w lin-kv",
  "txn_lost_update.lua -w txn-list-append", "unique_ids_floats.lua -w unique-ids",
}

-- Its ids repeat by chance, and each engine draws other random numbers.
local SOURCE = [[
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
int main(void) {
  char line[4096], src[32], dest[32];
  while (fgets(line, sizeof line, stdin) != NULL) {
    unsigned short id = 0;
    getentropy(&id, sizeof id);
    sscanf(strstr(line, "\"src\":"), "\"src\":\"%31[^\"]", src);
    sscanf(strstr(line, "\"dest\":"), "\"dest\":\"%31[^\"]", dest);
    printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%ld,\"id\":%d,"
      "\"type\":\"%s_ok\"}}\n", dest, src, atol(strstr(line, "\"msg_id\":") + 9), id % 2000,
      strstr(line, "\"init\"") ? "init" : "generate");
    fflush(stdout);
  }
}
]]

-- Returns the last command that explore prints, which is the shrunk one, as a test.
local function shrunk_command(release, arguments)
  local ran = release:run("old", "./sim explore --seeds 200 --threads 1 " .. arguments)
  local command
  for found in ran.out:gsub(" *\\\n *", " "):gmatch("%./sim %l+ ([^\n]*%-%-seed [^\n]*)") do
    command = found:find("^%-%-dump ") and command or "./sim test " .. found
  end
  assert(ran.status == 1 and command, "the release finds nothing in " .. arguments .. ran.err)
  return command
end

local function check_script(release, arguments)
  local command = shrunk_command(release, "broken/" .. arguments)
  local ran = release:run("new", command)
  for seed = 1, SEEDS do
    if ran.status ~= 0 then
      break
    end
    ran = release:run("new", (command:gsub("%-%-seed %d+", "--seed " .. seed)))
  end
  release:expect(ran.status == 1, "%s: exit status %d\n%s", command, ran.status, ran.err)
end

-- A command for source code names its engine.
local function check_source(release)
  if release:run("old", "node --version && clang --target=wasm32-wasi ids.c").status ~= 0 then
    return 0
  end
  local command = shrunk_command(release, "ids.c -w unique-ids")
  release:expect(command:find("%-%-native") or command:find("%-%-wasm"), "%s names no engine",
    command)
  local ran = release:run("new", command)
  release:expect(ran.status <= 1, "%s: exit status %d\n%s", command, ran.status, ran.err)
  return 1
end

return function(release)
  for side, folder in pairs(release.folders) do
    release:output(side, ("cp -R %s/tests/sim/broken ."):format(shell.quote(release.tree)))
    shell.write(folder .. "/ids.c", SOURCE)
  end
  for _, arguments in ipairs(BROKEN) do
    check_script(release, arguments)
  end
  return ("%d commands for scripts, %d for source code"):format(#BROKEN, check_source(release))
end
