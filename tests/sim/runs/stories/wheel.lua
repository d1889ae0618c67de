-- Makes a counter that begins anew after `size` numbers.
return function(size)
  local at = 0
  return function()
    at = at % size + 1
    return at
  end
end
