local urls = require "sim.base.urls"

describe("a list of NATS servers", function()
  for _, case in ipairs({
    { "a:1, b:2", { "a:1", "b:2" }, "a:1, b:2" },
    { "nats://me:p,w@x@a:1,b:2", { "nats://me:p,w@x@a:1", "b:2" }, "nats://a:1,b:2" },
    { "tls://me:p@a, tls://you:q@[::1]:2", { "tls://me:p@a", "tls://you:q@[::1]:2" },
      "tls://a, tls://[::1]:2" },
    { "me:p://w@a:1", { "me:p://w@a:1" }, "a:1" },
    { "nats://me:forgot-the-host", nil, "nats://me:***" },
  }) do
    it("is split, and shown without logins: " .. case[1], function()
      assert.same(case[2], (urls.split(case[1])))
      assert.equal(case[3], urls.hide(case[1]))
    end)
  end
end)
