--- Results as JUnit XML, in the form that Jenkins, GitLab and GitHub's reporters read.

local escape = require "sim.base.escape"
local lists = require "sim.base.lists"

local ENTITIES = { ["&"] = "&amp;", ["<"] = "&lt;", [">"] = "&gt;", ['"'] = "&quot;" }

local junit = {}

-- XML cannot hold control characters, U+FFFE, U+FFFF or invalid UTF-8, not even as entities.
---@param text string
---@return string
local function xml(text)
  return (escape.terminal(text):gsub("\xEF\xBF[\xBE\xBF]", "?"):gsub('[&<>"]', ENTITIES))
end

-- Returns the name of the XML element that marks a case as not passed; nil if the case passed.
---@param case sim.Case
---@return string?
local function element_of(case)
  local verdict = case.verdict
  if verdict.mark == "UNKNOWN" or verdict.kind == "could not run" then
    return verdict.kind == "not run" and "skipped" or "error"
  end
  return verdict.mark == "INVALID" and "failure" or nil
end

---@param suite sim.Suite
---@param case sim.Case
---@return string
local function test_case(suite, case)
  local element, lines = element_of(case), {}
  for _, key in ipairs({ "details", "command" }) do
    lines[#lines + 1] = case[key]
  end
  local text = xml(table.concat(lines, "\n"))
  local inner = element and ('<%s message="%s">%s</%s>'):format(element,
    xml(case.verdict.headline), text, element) or ("<system-out>%s</system-out>"):format(text)
  return ('    <testcase name="%s" classname="%s">\n      %s\n    </testcase>\n'):format(
    xml(case.name), xml(case.program or suite.name), inner)
end

---@param suite sim.Suite
---@return string
function junit.render(suite)
  local function count(element)
    return #lists.filter(suite.cases, function(case) return element_of(case) == element end)
  end
  local cases = lists.map(suite.cases, function(case) return test_case(suite, case) end)
  return ('<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n  <testsuite name="%s" tests="%d" '
    .. 'failures="%d" errors="%d" skipped="%d">\n%s  </testsuite>\n</testsuites>\n'):format(
    xml(suite.name), #cases, count("failure"), count("error"), count("skipped"),
    table.concat(cases))
end

return junit
