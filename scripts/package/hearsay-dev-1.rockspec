-- In a clone: luarocks make scripts/package/hearsay-dev-1.rockspec
-- `make rockspec` writes a copy with the version, the git URL and the tag, for luarocks install.
rockspec_format = "3.0"
package = "hearsay"
version = "dev-1"
source = { url = "git+file://." }
description = {
  summary = "Run and judge the nodes of a distributed system",
  detailed = [[
Hearsay runs a cluster of nodes in virtual time, under partitions and other faults, and checks what
the clients saw. A node is a short Lua script, or any program that speaks Maelstrom's protocol.
The rock has its own Lua 5.4, so it installs for any version of Lua. For hearsay live, install the
library of NATS first: libnats-dev on Debian, cnats in Homebrew.]],
  license = "MIT",
}
supported_platforms = { "unix" }
build = {
  type = "make",
  build_target = "executables",
  install_target = "install-rock",
  install_variables = { BINDIR = "$(BINDIR)" },
  copy_directories = {},
}
