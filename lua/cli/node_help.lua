-- Prints the help of ./node. The program runs this file for --help.
local text = require("cli.node").help()
if not require("cli.pager").show(text) then
  io.write(text)
end
