-- Counts the visits to each peer in the owner's field `neighbors`, which it makes at the first use.
return function(owner, id)
  owner.neighbors = owner.neighbors or {}
  owner.neighbors[id] = (owner.neighbors[id] or 0) + 1
  return owner.neighbors
end
