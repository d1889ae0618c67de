-- Lists the typos of a script: one for each string, field and method.

local function with_typo(word, turn)
  local at = #word // 2
  local a, b = word:sub(at, at), word:sub(at + 1, at + 1)
  if #word < 3 then
    return word .. word:sub(-1)
  elseif turn % 2 == 0 and a ~= b and (a .. b):find("^%a%a$") then
    return word:sub(1, at - 1) .. b .. a .. word:sub(at + 2)
  end
  return word:sub(1, at) .. word:sub(at + 2)
end

-- Returns a list of { word, typo, line, source }.
return function(source)
  local typos, brackets, before = {}, {}, ""
  local function add(from, word)
    local typo = with_typo(word, #typos)
    table.insert(typos, { word = word, typo = typo,
      line = select(2, source:sub(1, from):gsub("\n", "")) + 1,
      source = source:sub(1, from - 1) .. typo .. source:sub(from + #word) })
  end
  local at = source:match("^#![^\n]*()") or 1
  while at <= #source do
    local token = source:match("^%-%-[^\n]*", at) or source:match('^"[^"\n]*"', at)
      or source:match("^'[^'\n]*'", at) or source:match("^[%w_]+", at)
      or source:match("^%.%.+", at) or source:sub(at, at)
    if token:find("^[\"']%a[%w_.-]*.$") then
      add(at + 1, token:sub(2, -2))
    elseif token:find("^[%a_]") and (before == "." or before == ":"
      or brackets[#brackets] == "{" and before:find("^[{,]$")
        and source:find("^ *=[^=]", at + #token)) then
      add(at, token)
    elseif token:find("^[({[]$") then
      table.insert(brackets, token)
    elseif token:find("^[])}]$") then
      table.remove(brackets)
    end
    if not token:find("^%s") and not token:find("^%-%-") then
      before = token
    end
    at = at + #token
  end
  return typos
end
