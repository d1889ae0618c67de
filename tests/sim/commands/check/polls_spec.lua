-- Maelstrom 0.2.3 writes the messages of kafka's final polls only to history.txt.

local shell = dofile("tests/helpers/shell.lua")

describe("./sim check of a history without the results of final polls", function()
  local sh = shell.open(teardown)

  local function check(second_offset, text)
    sh:write("history.edn", ([=[
      {:type :invoke, :process 0, :f :send, :value [[:send "a" 7]]}
      {:type :ok, :process 0, :f :send, :value [[:send "a" [0 7]]]}
      {:type :invoke, :process 0, :f :send, :value [[:send "a" 8]]}
      {:type :ok, :process 0, :f :send, :value [[:send "a" [%d 8]]]}
      {:type :invoke, :process 2, :f :poll, :value [[:poll]]}
      {:type :ok, :process 2, :f :poll, :value [[:poll]]}]=]):format(second_offset))
    os.remove(sh.folder .. "/history.txt")
    if text then
      sh:write("history.txt", "2\t:ok\t:poll\t" .. text)
    end
    return sh:run("./sim check " .. shell.quote(sh.folder))
  end

  it("takes them from history.txt", function()
    assert.equal(0, check(1, '[[:poll {"a" [[0 7] [1 8]]}]]').status)
    assert.matches("1 message lost", check(1, '[[:poll {"a" [[1 8]]}]]').out)
  end)

  it("says what it cannot judge if that file is missing or cut short", function()
    for _, ran in ipairs({ check(1), check(1, '[[:poll {"a" [[0') }) do
      assert.equal(2, ran.status)
      assert.matches("cannot tell whether messages were lost.*history.txt", ran.out)
    end
  end)

  it("still judges the rest", function()
    assert.matches("INVALID +1 offset with several messages", check(0).out)
  end)
end)
