local requests = require "sim.show.story.requests"

describe("a request without an answer in a story", function()
  local function told(ended_us)
    local sent = { src = "c1", dest = "n0", sent_us = 5000000, received_us = 5000000,
      quoted = true, words = "PING", body = { port = 1 } }
    local line
    requests.add_for_client({ { sent = sent, connection = { ended_us = ended_us } } },
      { invoke_us = 0 }, { id = "c1", name = "the client" }, function(_, _, text) line = text end)
    return line
  end

  it("says whether its connection ended before it or after it", function()
    assert.matches("that connection had ended at 2.000 s", told(2000000))
    assert.matches("the connection ends at 6.000 s, without an answer", told(6000000))
  end)
end)
