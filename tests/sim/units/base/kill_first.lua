-- A fault of a user's own. Its path names its random numbers, so it is no temporary file.

return {
  begin = function(cluster)
    cluster.world:kill(cluster.nodes[1])
    return "the first killed", function() cluster:restart(cluster.nodes[1]) end
  end,
}
