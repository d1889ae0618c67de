-- Runs a kafka script with a message limit so high that one poll shows a whole log.
require("hearsay.flow").set_limit(1 << 30)
assert(loadfile((...)))(select(2, ...))
