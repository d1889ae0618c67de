-- #host
-- Graphs in text files: edge lists, matrices and adjacency lists.

local failure = require "hearsay.internal.failure"
local file = require "hearsay.internal.graph_file"
local lists = require "hearsay.internal.lists"

local function parse(text)
  return failure.catch(file.parse, text, function(name) return name:find("^n?%d$") end)
end

-- The links of a file as "a-b:5 b-c", and its notes.
local function read(text)
  local found = assert(parse(text))
  return table.concat(lists.map(found.edges, function(edge)
    return edge.from .. "-" .. edge.to .. (edge.latency and (":%g"):format(edge.latency) or "")
  end), " "), table.concat(found.notes, "; ")
end

local function reads(cases)
  for _, case in ipairs(cases) do
    it(case[1]:gsub("%c", " / "), function()
      local links, notes = read(case[1])
      assert.equal(case[2], links)
      assert.matches(case[3], notes, 1, true)
    end)
  end
end

describe("an edge list", function()
  local function utf16(text)
    return "\xff\xfe" .. text:gsub(".", "%0\0")
  end

  for name, text in pairs({
    spaces = "n0 n1 2.5\n  n1   n2\n",
    commas = "n0, n1, 2.5\nn1,n2,",
    semicolons = "Quelle;Ziel;Dauer (ms)\nn0;n1;2,5\nn1;n2;\n;;\n",
    tabs = "n0\tn1\t2.5\nn1\t\tn2\n",
    ["a header, CRLF and a BOM"] = "\xef\xbb\xbfSource,Target,Latency (ms)\r\n"
      .. "n0,n1,2.5\r\nn1,n2\r\n",
    comments = "# mine\n% more\n\nn0 n1 2.5 # slow\n// too\nn1 n2\n",
    quotes = '"from","to","ms"\n"n0","n1","2,5"\n"n1","n2",""\n',
    networkx = "n0 n1 {'color': 'red', 'weight': 2.5}\nn1 n2 {}\n",
    pandas = ",source,target,weight\n0,n0,n1,2.5\n1,n1,n2,\n",
    ["other columns"] = "sep=;\nMy graph\nweight;to;note;from\n2.5 ms;n1;x;n0\n;n2;y;n1\n",
    ["UTF-16"] = utf16("from\tto\tlatency\r\nn0\tn1\t2.5\r\nn1\tn2\r\n"),
  }) do
    it("is read with " .. name, function()
      local edges = assert(parse(text)).edges
      for _, edge in ipairs(edges) do
        edge.line = nil
      end
      assert.same({ { from = "n0", to = "n1", latency = 2.5 }, { from = "n1", to = "n2" } }, edges)
    end)
  end

  for text, message in pairs({
    ["n0 n1\nn2\n"] = "line 2: expected two nodes and perhaps a latency, got n2",
    ["n0 n1 2 3\n"] = "line 1: expected two nodes",
    ["# c\r\nn0 n1 fast\r\n"] = "line 2: the latency fast: expected milliseconds",
    ["n0 n1 -1\n"] = "line 1: the latency -1: expected milliseconds",
    ["n0 n1 nan\n"] = "the latency nan",
    ['n0,n1,"1,200"\n'] = "could have thousands or decimals",
    ["n0;n1;2,5\nn1;n2;1.200\n"] = "line 2: the latency 1.200: it could have thousands",
    ["source,target\n"] = "it has no links",
    [""] = "it has no links",
  }) do
    it("is refused: " .. text:gsub("%c", " "), function()
      assert.matches(message, select(2, parse(text)), 1, true)
    end)
  end
end)

describe("the latencies of an edge list", function()
  reads({
    { "Source,Target,Type,Id,Weight\n0,1,Undirected,0,1\n1,2,Undirected,1,1.0\n", "0-1 1-2",
      'no latencies: ignored the column "Weight" (1 for every link)' },
    { "source,target,weight\na,b,1\nb,c,7\n", "a-b:1 b-c:7", 'from the column "weight": 1 to 7' },
    { "source,target,bandwidth\na,b,1000\n", "a-b", 'ignored the column "bandwidth"' },
    { "a_end,z_end,km\na,b,1000\n", "a-b", 'ignored the column "km"' },
    { "# source target capacity\n0 1 9\n", "0-1", 'ignored the column "capacity"' },
    { "from,to,jitter_ms,weight,delay\na,b,1,2,3\n", "a-b:3",
      'the column "delay": 3 ms; ignored the column "jitter_ms", the column "weight"' },
    { "from to latency (s)\na b 0.2\nb c 5ms\n", "a-b:200 b-c:5", "in seconds" },
    { "from,to,delayUs\na,b,500\n", "a-b:0.5", "in microseconds" },
    { "from,to,min rtt,avg rtt\na,b,10,30\n", "a-b:15", '"avg rtt", halved for one way' },
    { "0 1 {'bw': 10, 'delay': '5ms', 'weight': 1}\n", "0-1:5", 'from the key "delay"' },
    { "0 1 {'weight': 1}\n1 2 {}\n", "0-1 1-2", 'ignored the key "weight"' },
    { "0 1 2\n1 2 3\n2 3 4\n", "0-1:2 1-2:3 2-3:4", "from the third column: 2 to 4 ms" },
    { "(0, 0) (1, -1) {}\n('a', 1),(0, 0),4\n", "0_0-1_-1 a_1-0_0:4", "the third column" },
    { "from,to,note\na,b,slow; old\n", "a-b", "" },
    { 'from,to,note,ms\na,b,"slow,\nold",4\nb,c,"x\ny"\n', "a-b:4 b-c", '"ms"' },
    { "delay,to,from,\n4,b,a,0\n", "a-b:4", '"delay"' },
    { "\27[32ma\27[0m ｂ\nB. c\n", "a-b B.-c", "" },
  })

  it("warns of two names that differ only in case", function()
    assert.equal("line 2: B. and b are two nodes", parse("a b\nB. c\n").warning)
    assert.matches("are two nodes", parse('{"rome": ["oslo"], "Oslo": ["rome"]}').warning)
  end)
end)

describe("a matrix", function()
  reads({
    { "0,1,1\n1,0,0\n1,0,0\n", "0-1 0-2 1-0 2-0", "matrix of 3 nodes; no latencies" },
    { "0.0e+00 2.5e+00 0\n2.5e+00 0 4\n0 5 0\n", "0-1:2.5 1-0:2.5 1-2:4 2-1:5", "from its cells" },
    { "My net\n,A,B,C\nb,5,0,\na,0,5,inf\nc,,7,1\n", "b-a:5 a-b:5 c-b:7", "matrix of 3" },
    { "0 7 5\n7 0 0\n5 0 0\n", "0-1:7 0-2:5 1-0:7 2-0:5", "matrix of 3" },
    { "a b c\na 0 1 0\nb 0 0 1\nc 0 0 0\n", "a-b b-c", "no latencies" },
    { "a;b;c\n0;1,5;0\n0;0;2\n0;0;0\n", "a-b:1.5 b-c:2", "matrix of 3" },
    { "0,1,2\n0,1,0\n1,0,1\n0,1,0\n", "0-1 1-0 1-2 2-1", "matrix of 3" },
    { "rtt (s),a,b\na,0,1\nb,1,0\n", "a-b:500 b-a:500", "halved" },
  })
end)

describe("an adjacency list", function()
  reads({
    { "#-\n# GMT Sat Dec 26\n# \n0 1 2\n1 2\n2\n", "0-1 0-2 1-2", "adjacency list" },
    { "0 1 2\n1 2\n2\n", "0-1 0-2 1-2", "adjacency list" },
    { "0 1 2\n1 0 2\n2 0 1\n", "0-1 0-2 1-0 1-2 2-0 2-1", "adjacency list" },
    { "a b c d\nb c d\nc d\nd\n", "a-b a-c a-d b-c b-d c-d", "adjacency list" },
    { "a: b, c\nb: d\n", "a-b a-c b-d", "adjacency list" },
    { "a 2\nb {'weight': 5}\nc {'weight': 6}\nb 0\nc 0\n", "a-b:5 a-c:6", "multiline" },
  })

  it("names a node that has no link", function()
    assert.equal("3", assert(parse("0 1 2\n1\n2\n3\n")).nodes[4].name)
  end)
end)

describe("a table of neighbours", function()
  local NOTE = "a table of nodes and their neighbours"
  reads({
    { 'node,neighbors\nn0,"n1,n2"\nn1,n2\nn2,\n', "n0-n1 n0-n2 n1-n2", NOTE },
    { "Node;Peers;Region\na;b c;east\nb;c;west\nc;;west\n", "a-b a-c b-c", NOTE },
    { "node,neighbours\nn0,n1,n2\nn1,n2;n3\n", "n0-n1 n0-n2 n1-n2 n1-n3", NOTE },
    { 'My graph,\nneighbors,node\n"n1,n2",n0\n', "n0-n1 n0-n2", NOTE },
    { "source,target,connections\nn0,n1,7\n", "n0-n1", "" },
    { "node,neighbors,latency\n0,1,5\n1,2,10\n", "0-1:5 1-2:10", "latency" },
    { "id,node,neighbors\n1,a,b\n2,b,c\n", "a-b b-c", NOTE },
    { "id,neighbor 1,neighbor 2\n0,1,2\n1,2,\n", "0-1 0-2 1-2", NOTE },
    { "node,links\nn0,\"['n1', 'n2']\"\nn1,[]\n", "n0-n1 n0-n2", NOTE },
    { 'name,connected to\nNew York,"Los Angeles, Rome"\nRome,New York\n',
      "New York-Los Angeles New York-Rome Rome-New York", NOTE },
  })
end)

describe("a file as users save it", function()
  -- Returns the file with other separators, in capitals, with empty rows, and below a title.
  local function variants(text, has_header)
    local all = {}
    for _, separator in ipairs({ " ", ",", ";", "\t", ", " }) do
      local saved = text:gsub("_", separator)
      lists.append(all, { saved, saved:upper(), (saved:gsub("\n", "\r\n\r\n")),
        (saved:gsub("\n", "\n" .. separator .. "\n")),
        has_header and "My graph\n" .. saved or nil })
    end
    return all
  end

  it("may have latencies without a heading beside the neighbours", function()
    for _, text in ipairs(variants("node_neighbors\nn0_n1_20\nn1_n2_30\n", true)) do
      assert.equal("n0-n1:20 n1-n2:30", read(text):lower(), text)
    end
    assert.equal("a-b:2.5 b-c", (read("node neighbors\na b 2.5\nb c\n")))
  end)

  for text, case in pairs({
    ["node_neighbors\nn0_n1\nn1_none\n"] = { "n0-n1 n1-none", "there is no neighbour" },
    ["source_target\nn0_n1\nn1_-\n"] = { "n0-n1 n1--", "there is no neighbour" },
    ["Ann_Bob\nBob_Nan\nAnn_Cy\n"] = { "ann-bob bob-nan ann-cy", "is read as a node" },
    ["node_neighbors\nn0_n1_n2_20\nn1_n2_30\n"] = { "n0-n1 n0-n2 n0-20 n1-n2 n1-30",
      "20 is read as a neighbour" },
    ["node_neighbours\nhub_a_1\na_hub_2\n"] = { "hub-a:1 a-hub:2", "1 is read as a latency" },
    ["node_neighbours\na_b_123456789012\n"] = { "a-b a-123456789012", "is read as a neighbour" },
    ["node_neighbours\na_b_20\nb_c_30\n"] = { "a-b:20 b-c:30", "20 is read as a latency" },
    ["a-b_5\nb-c_5\nc-d_5\n"] = { "a-b-5 b-c-5 c-d-5", "one node, or a link with a latency" },
  }) do
    it("is read with a warning that names the line: " .. text:gsub("%c", " "), function()
      for _, saved in ipairs(variants(text, not text:find("^[aA]"))) do
        assert.equal(case[1], read(saved):lower(), saved)
        assert.matches("^line %d+: .*" .. case[2], parse(saved).warning or saved)
      end
    end)
  end

  it("has neighbours if its lines cannot be links with latencies", function()
    assert.equal("n0-n1 n1-2", (read("node,neighbours\nn0,n1\nn1,,2\n")))
  end)

  it("has latencies without a warning if its numbers cannot be neighbours", function()
    for text, links in pairs({
      ["n0,n1,20\nn1,n0,30\n"] = "n0-n1:20 n1-n0:30", ["a,b,1.5\nb,a,2\n"] = "a-b:1.5 b-a:2",
      ["a,b,1\nb,a,2\na,c,3\n"] = "a-b:1 b-a:2 a-c:3",
    }) do
      assert.equal(links, (read("node,neighbours\n" .. text)))
      assert.is_nil(parse("node,neighbours\n" .. text).warning)
    end
  end)

  it("may link names with dashes to numbers, if the file shows that they are nodes", function()
    for _, text in ipairs({ "source,target\nsw-1,1\nsw-2,2\n", "from,to\na-b,1\nb-c,2\n",
      "sw-1,1\nsw-1,2\nsw-2,2\n" }) do
      assert.is_nil(assert(parse(text)).warning, text)
    end
  end)

  it("gets a warning with the line of a title that is read as a link", function()
    for title, texts in pairs({
      ["My ring"] = { "n0: n1\nn1: n2\n" }, -- above a header, such a title is skipped
      ["Table 1"] = lists.append({ "n0: n1\nn1: n2\n" }, variants("source_target\na_b\nb_c\n")),
    }) do
      for _, text in ipairs(texts) do
        assert.matches(('^line 2: "%s" seems to be a title'):format(title),
          assert(parse("\n" .. title .. "\n" .. text)).warning or text)
      end
    end
    assert.equal("0-1 left-right 1-2", (read("0 1\nleft right\n1 2\n")))
  end)

  it("is refused with the line of a title if the other lines are not links", function()
    local texts = variants("source_target_latency\na_b_5\nb_c_6\n")
    for _, text in ipairs(lists.append(texts, { "n0: n1 n2\nn1:\n" })) do
      assert.matches('^line 2: "Table 1" seems to be a title',
        select(2, parse("\nTable 1\n" .. text)) or text)
    end
    assert.equal("0-start start-end end-1", (read("0 start\nstart end\nend 1\n")))
  end)

  it("gets a warning if both readings are likely", function()
    for text, warning in pairs({
      ["us-east 1\nus-west 1\n"] = 'line 1: is "us-east" one node',
      ["node neighbors\n0 1 20\n1 2 30\n"] = "line 2: 20 is read as a neighbour",
      ["from,to\nEU,NA\n"] = 'line 2: "NA" is read as a node',
      ['from,to\n"Paris, TX",Paris\nParis,TX\n'] = 'line 2: "Paris, TX" is read as one node',
    }) do
      assert.matches(warning, parse(text).warning, 1, true)
    end
    assert.is_nil(parse("node,neighbors\nnone,a\na,none\n").warning)
  end)
end)

describe("a name", function()
  for text, message in pairs({
    ['source,target\nn0,"n1,n2"\n'] = 'line 2: "n1,n2" seems to be several nodes',
    ["n0 n1, n2\nn0 n2\n"] = 'line 1: "n0 n1" seems to be several nodes',
    ["n0-n1 n1-n2\n"] = 'line 1: "n0-n1" seems to be several nodes',
    ["n0: n1(10)\n"] = "seems to be a node with a latency",
    ["(n0, n1)\n"] = "half a pair of brackets",
    ["# a comment\nn0/n1\n"] = 'Line 2 has only the name "n0/n1"',
    ["n0 to n1\n"] = 'Write a link as "a b"',
  }) do
    it("that shows a misread line is refused: " .. text:gsub("%c", " "), function()
      assert.matches(message, select(2, parse(text)), 1, true)
    end)
  end

  reads({
    { 'source,target\n"Washington, DC",New York\n', "Washington, DC-New York", "" },
    { "from,to\nnorth,north east\nnorth east,east\n", "north-north east north east-east", "" },
    { "1 2\n1-1 1\n1-2 1\n", "1-2 1-1-1 1-2-1", "" },
    { "0-0 0-1\n0-1 1-1\n", "0-0-0-1 0-1-1-1", "" },
    { "n0: ['n1', \"n2\"] and n3\n", "n0-n1 n0-n2 n0-n3", "" },
    { "| from | to |\n|---|---|\n| n0 | n1 |\n", "n0-n1", "" },
    { "node1,node2,latency\nnode1,node3,5\n", "node1-node3:5", "" },
  })

  it("whose words are other nodes gets a warning", function()
    assert.equal('line 2: "db backup" is read as one node',
      parse("source,target\ndb,db backup\ndb,web\nweb,backup\n").warning)
  end)

  it("that numbers a link is no node", function()
    assert.is_nil((parse("id,peer 1,peer 2\n1,a,b\n2,b,c\n3,c,a\n")))
  end)

  it("such as node1 is not taken for a heading", function()
    local text = "node1 node2\nnode2 node3\n"
    assert.equal("node1-node2 node2-node3", (read(text)))
    assert.is_nil(parse(text).warning)
    assert.equal("a-b", (read("node1 node2\na b\n")))
  end)
end)

describe("another kind of file", function()
  for text, name in pairs({
    ["<?xml version='1.0'?>\n<graphml>"] = "GraphML", ["graph [\n  node [\n"] = "GML",
    ["digraph { a -> b }"] = "Graphviz's DOT", ["*vertices 3\n1 a\n"] = "Pajek",
    ["%%MatrixMarket matrix\n3 3 2\n2 1 5\n"] = "Matrix Market", ['{"nodes": []}'] = "JSON",
    [",0,1,2\n0,0,1,\n1,1,0,\n7,1,1,\n"] = "a matrix",
    ["a,b,city\n0,5,a\n5,0,b\n"] = "a matrix with the names of its rows in column 3",
    ["n0:\n  - n1\nn1:\n  - n0\n"] = "a list in block YAML, which is not read; write a node",
    ["---\nedges: # all\n- source: a\n  target: b\n"] = "a list in block YAML, which is not read",
    ["- [a, b]\n- [b, c]\n"] = "a list in block YAML",
    ["PK\3\4"] = "a workbook", ["Id,Label\n0,a\n"] = "a table of nodes",
    [",a,b,c\na,0,1,1\nb,1,0,1\nd,1,1,0\n"] = "a matrix, but no column is named as line 4 begins",
  }) do
    it("is named: " .. name, function()
      assert.matches("it seems to be " .. name, select(2, parse(text)), 1, true)
    end)
  end
end)

describe("arrows", function()
  it("need a comma or a unit between numbers", function()
    assert.matches("line 2: is the last number", select(2, parse("0 -> 1\n1 -> 2 3\n")))
    assert.equal("1-2:3", (read("1 -> 2 3ms\n")))
  end)

  reads({
    { "a -> b\nb->c;\n", "a-b b-c", "both directions" },
    { "a -- b 20\nb <-> c: 5 ms\n", "a-b:20 b-c:5", "both directions" },
    { "0 -> 1, 2\n2 -> 3 -> 4 # a chain\n4 ->\n", "0-1 0-2 2-3 3-4", "both directions" },
    { "n0-n1\nn1--n2 20\nn2–n3-n4\na-b\n", "n0-n1 n1-n2:20 n2-n3 n3-n4 a-b", "both directions" },
    { "us-east - eu-west\n", "us-east-eu-west", "both directions" },
  })
end)

describe("Maelstrom's JSON", function()
  it("names a mistake in its syntax", function()
    assert.matches("JSON, but is malformed", select(2, parse('{"n0": ["n1"],}')))
  end)

  reads({
    { '```json\n// two nodes\n{"n0": ["n1"]}\n```\n', "n0-n1", "JSON" },
    { '{"n1": ["n2"], "n0": ["n1"], "n2": []}', "n0-n1 n1-n2", "JSON" },
    { '{"src": "c1", "body": {"type": "topology", "topology": {"0": [1]}}}', "0-1", "JSON" },
  })
end)

it("warns of a first line that may count the nodes and links", function()
  assert.matches('line 2: "3 2" is read as a link', parse("# a path\n3 2\n0 1\n1 2\n").warning)
  for _, text in ipairs({ "0 1\n1 2\n", "1 2\n2 3\n3 4\n", "source,target\n3,2\n0,1\n1,2\n" }) do
    assert.is_nil(parse(text).warning)
  end
end)
