--- The commands of `./live`, in the order of its help. Each is a module of this folder, in the form
--- that sim.commands describes.

---@type string[]
return { "node", "ask", "status", "backup", "restore", "start-empty", "reset", "services",
  "bridge" }
