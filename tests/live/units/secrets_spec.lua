local secrets = require "live.secrets"

describe("the passwords in a program's arguments", function()
  it("are hidden by their names, also in URLs and connection strings", function()
    for word, shown in pairs({
      ["db_password=a b"] = "db_password=***",
      ["dbPassword=a"] = "dbPassword=***",
      ["pass=a"] = "pass=***",
      ["--api-key=a"] = "--api-key=***",
      ["db=pg://ann:a@db/shop"] = "db=pg://db/shop",
      ["db=pg://db/shop?user=ann&password=a"] = "db=pg://db/shop?user=ann&password=***",
      ["db=host=db password='a b'"] = "db=host=db password=***",
    }) do
      assert.same({ shown }, secrets.hide({ word }))
    end
    assert.same({ "--token", "***", "b" }, secrets.hide({ "--token", "a", "b" }))
  end)

  it("are all that is hidden", function()
    local words = { "max_tokens=5", "key=a", "bypass=true", "--port", "80", "password" }
    assert.same(words, secrets.hide(words))
  end)
end)
