-- #host
-- Graph files: each is read right, or refused with its line.

local failure = require "hearsay.internal.failure"
local graph_file = require "hearsay.internal.graph_file"
local graphs = require "hearsay.internal.graph"

-- The links of a file as "a~b:5 b~c", and its notes. A latency that differs between the directions
-- is shown as "a~b:5/6", and a node without links stands alone.
local function read(text, path)
  local host = { read = function() return text end, parsed = {} }
  local ids = graphs.nodes_in(path or "graph.txt", host)
  local built, ms, shown = graphs.resolve(path or "graph.txt", ids, host), {}, {}
  for _, edge in ipairs(built.latencies) do
    ms[edge.from .. "~" .. edge.to] = ("%g"):format(edge.latency)
  end
  for _, a in ipairs(ids) do
    shown[#shown + 1] = not built.neighbours[a][1] and a or nil
    for _, b in ipairs(built.neighbours[a]) do
      local there, back = ms[a .. "~" .. b], ms[b .. "~" .. a]
      local latency = there and back and there ~= back and there .. "/" .. back or there or back
      shown[#shown + 1] = a < b and a .. "~" .. b .. (latency and ":" .. latency or "") or nil
    end
  end
  return table.concat(shown, " "), table.concat(built.notes, "; ")
end

local function title(text)
  return (text:gsub("%s+", " "):gsub("[%c#\128-\255]", "?"):sub(1, 70))
end

local function reads(path, cases)
  for _, case in ipairs(cases) do
    it("is read: " .. title(case[1]), function()
      local links, notes = read(case[1], path)
      assert.equal(case[2], links)
      assert.matches(case[3] or "", notes, 1, true)
    end)
  end
end

local function refuses(path, cases)
  for _, case in ipairs(cases) do
    it("is refused: " .. title(case[1]), function()
      local links, why = failure.catch(read, case[1], path)
      assert.is_nil(links)
      assert.matches(case[2], why, 1, true)
    end)
  end
end

describe("an edge list", function()
  for _, text in ipairs({
    "n0 n1 2.5\n  n1   n2\n", "n0, n1, 2.5\nn1,n2,", "n0 n1 2,5\nn1 n2\n", "0\t1\t2.5\r1\t\t2\r",
    "Quelle;Ziel;Dauer (ms)\nn0;n1;2,5\nn1;n2;\n;;\n", "city1,city2,latency\n0,1,2.5\n1,2,\n",
    "\xef\xbb\xbfSource,Target,Latency (ms)\r\nn0,n1,2.5\r\nn1,n2\r\n",
    "# mine\n% more\n\nn0 n1 2.5 # slow\n// too\nn1 n2\n", "0.0 1.0 2.5\n1.0 2.0e+00\n",
    '"from","to","ms"\n"n0","n1","2,5"\n"n1","n2",""\n',
    "n0 n1 {'color': 'red', 'latency': np.float64(2.5)}\nn1 n2 {}\n",
    ",source,target,delay\n0,n0,n1,2.5\n1,n1,n2,\n", "sep=;\nlag;to;from\n2.5 ms;n1;n0\n;n2;n1\n",
    "| from | to | ms |\n|---|---|---|\n| **n0** | n1 | 2.5 |\n| n1 | n2 | |\n",
    "Source Region,Destination Region,RTT\nn0,n1,5\nn1,n2,\n",
    "node,neighbors,latency\n0,1,2.5\n1,2\n",
  }) do
    reads("graph.csv", { { text, "n0~n1:2.5 n1~n2" } })
  end

  reads("graph.txt", {
    { "Source,Target,Type,Weight\na,b,Undirected,1\nb,c,Undirected,2\n", "a~b b~c",
      'no latencies: ignored "Type", "Weight"' },
    { "0 1 {'weight': 3}\n1 2 {}\n", "n0~n1 n1~n2", 'ignored "weight"' },
    { "# source target weight\n0 1 9\n", "n0~n1", 'ignored "weight"' },
    { "a_end,z_end,km\na,b,1000\n", "a~b", 'ignored "km"' },
    { "from,to,jitter_ms,weight,delay\na,b,1,2,3\n", "a~b:3", 'the column "delay": 3 ms' },
    { "from to latency (s)\na b 0.2\nb c 5ms\n", "a~b:200 b~c:5", "5 to 200 ms" },
    { "from,to,delayUs\na,b,500\n", "a~b:0.5" }, { "from,to,latencyms\na,b,5\n", "a~b:5" },
    { "from,to,min rtt,avg rtt\na,b,10,30\n", "a~b:15", '"avg rtt", halved for one way' },
    { "0 1 2\n1 2 3\n2 3 4\n", "n0~n1:2 n1~n2:3 n2~n3:4", "from the third column" },
    { "1 2 5\n3 1 4\n2 3 1\n", "n1~n2:5 n1~n3:4 n2~n3:1" },
    { "a b 5\nb a 6\na a 1\n", "a~b:5/6" }, { "(0, 0) (1, -1) {}\n", "0_0~1_-1" },
    { 'from,to,note,ms\na,b,"slow,\nold",4\nb,c,"x; y"\n', "a~b:4 b~c", "line 4 has none" },
    { 'source,target\n"a ""big"" hub",b\n', 'a "big" hub~b' },
    { 'source,target\n"Washington, DC",Router #2\n', "Router #2~Washington DC" },
    { "source,target\na,\u{20BB7}\n", "a~\u{20BB7}" }, { "Ann,Bob\nBob,Nan\n", "Ann~Bob Bob~Nan" },
    { "node1 node2\nnode2 node3\n", "node1~node2 node2~node3" }, { "node1 node2\na b\n", "a~b" },
    { "source,target\nsw-1,1\n", "n1~sw-1" },
    { "source,target,max_latency,latency\na,b,90,5\n", "a~b:5" },
    { "from,to,p99 latency,rtt\na,b,90,8\n", "a~b:4" },
    { "Source,Target,Start,End\na,b,2001,2002\n", "a~b" },
    { "src,dst,start\na,b,x\n", "a~b" }, { "src,dst,end\na,b,x\n", "a~b" },
    { "source_id,target_id,source_label\na,b,x\n", "a~b" },
    { "from_region,source,to_region,target\neu,a,us,b\n", "a~b" },
    { "| from | to |\n|:-:|:-:|\n| a | b |\n", "a~b" }, { "from|to\n-|-\na|b\n", "a~b" },
    { "source target\n5 4\n4 3\n3 2\n2 1\n1 5\n", "n1~n2 n1~n5 n2~n3 n3~n4 n4~n5" },
  })

  refuses("graph.txt", {
    { "n0 n1\nn1\nn1 n2\n", "line 2: expected two nodes" }, { "n0 n1 2 3\n", "line 1: expected" },
    { "a,b\nb,c\nc;d\n", "Use one separator" }, { "from,to,ms\na,b,2,5\n", "line 2: expected two" },
    { "# c\r\nn0 n1 fast\r\n", "line 2: expected a latency" }, { "a b -1\n", 'got "-1"' },
    { 'n0,n1,"1,200"\n', "line 1: a latency could have thousands or decimals" },
    { "n0;n1;1.200\nn1;n2;2,5\n", "line 1: a latency could have thousands" },
    { 'a,b\n"b,c\nc,d\n', "line 2: a quote is not closed" },
    { "source,target\n", "it has no links" }, { "", "it has no links" },
    { "# a path\n4 3\n1 2\n2 3\n1 4\n", 'line 2: is "4 3" a link' },
    { "city1,city2\nparis,london\nlondon,boston\n", 'line 1: is "city1 city2" a link' },
    { "My graph\nsource target\na b\n", "Put # before a title" },
    { "5 4\n4 3\n3 2\n2 1\n1 5\n", 'If so, put a header that names the columns "source"' },
    { "a\tb\t5\nb c 7\n", 'line 2: expected two nodes and perhaps a latency, got "b c 7". Use' },
    { "from_region,from_zone,to_region,to_zone\neu,a,us,b\n",
      'line 1: does a link begin at "from_region" or at "from_zone"?' },
    { "from_region,from_zone,to\neu,a,b\n", 'begin at "from_region" or at "from_zone"?' },
    { "from,to_region,to_zone\na,us,b\n", 'does a link end at "to_region" or at "to_zone"?' },
    { "start,src,dst\n1,a,b\n", 'does a link begin at "start" or at "src"?' },
    { "start,end,src,dst\n1,2,a,b\n", 'line 1: does a link begin at "start" or at "src"?' },
    { "source,target\n1,n1\nn1,2\n", 'line 2: are "n1" and "1" one node?' },
    { "a-b 5\nb-c 5\n", 'line 1: is "a-b 5" a link' },
    { "a b\nB c\na c\n", 'line 2: are "B" and "b" one node?' },
    { 'source,target\nn0,"n1,n2"\n', 'line 2: is "n1 n2" one node?' },
    { "(a, b)\n(a, c)\n", 'line 1: is "b)" one node?' },
    { "from,to\nx,a/b\nx,a-b\n", 'line 3: "a-b" differs from another name only in' },
    { "%%MatrixMarket matrix\n3 3 2\n2 1 5\n", "line 1: it is not a table" },
    { "<?xml version='1.0'?>\n<graphml>", "End the file's name with .graphml" },
    { "source,target\nK\xf6ln,Bern\n", "line 2: it is not UTF-8" },
    { "\xff\xfea\0 \0b\0", "line 1: it is not UTF-8" }, { "a\0 \0b\0", "line 1: it is not UTF-8" },
  })
end)

describe("a matrix", function()
  reads("graph.txt", {
    { "0,1,1\n1,0,0\n1,0,0\n", "n0~n1 n0~n2", "a matrix of 3 rows" },
    { "0.0e+00 2.5e+00 0\n2.5e+00 0 4\n0 5 0\n", "n0~n1:2.5 n1~n2:4/5", "from its cells" },
    { ",A,B,C\nb,5,0,\na,0,5,inf\nc,,7,1\n", "a~b:5 b~c:7" },
    { ",5,9\n5,,\n9,,\n", "n0~n1:5 n0~n2:9" },
    { ",1,2,3\n1,0,5,\n2,5,0,7\n3,,7,0\n", "n1~n2:5 n2~n3:7" },
    { "a b c\na 0 1 0\nb 0 0 1\nc 0 0 0\n", "a~b b~c" },
    { "a;b;c\n0;1,5;0\n0;0;2\n0;0;0\n", "a~b:1.5 b~c:2" },
    { "0,1,2\n0,1,0\n1,0,1\n0,1,0\n", "n0~n1 n1~n2" },
    { "rtt (s),a,b\na,0,1\nb,1,0\n", "a~b:500", "halved" },
    { "  a b c\na 0\nb 5 0\nc 7 9 0\n", "a~b:5 a~c:7 b~c:9" },
    { "  a b c\na - 5 7\nb - - 9\nc - - -\n", "a~b:5 a~c:7 b~c:9" },
    { "weight,a,b\na,0,1\nb,1,0\n", "a~b" }, { "cost (ms),a,b\na,0,2\nb,2,0\n", "a~b:2" },
    { "| | a | b |\n|:-|:-:|-:|\n| a | - | 5 |\n| b | 5 | - |\n", "a~b:5" },
    { ",u,v\nu,0,5\nv,5,0\n", "u~v:5" },
    { "0 17 32 44\n17 0.2 0 20\n32 15 0 9\n44 20 9 0.1\n",
      "n0~n1:17 n0~n2:32 n0~n3:44 n1~n2:15 n1~n3:20 n2~n3:9" },
    { "| ms | a | b | c |\n| --- | :-: | --- | --- |\n| **a** | | 5 | 9 |\n| **b** | 5 | | 7 |\n"
      .. "| **c** | 9 | 7 | |\n", "a~b:5 a~c:9 b~c:7" },
    { "Source,a,b,c\na,,5,9\nb,5,,7\nd,4,6,8\n", "a~b:5 a~c:9 a~d:4 b~c:7 b~d:6 c~d:8" },
  })

  refuses("graph.txt", {
    { ",a,b,c\na,0,5,?\nb,5,0,7\nc,9,7,0\n", "line 2: expected a latency" },
    { ",a,b\na,0,5\nb,5,0,7\n", "line 3: the row is longer than the header" },
    { ",a,b\na,0,5\nb,5,0\nTotal,5,5\n", "line 4: a row or a column of sums" },
    { ",a,ZÜRICH\na,0,5\nZürich,5,0\n", 'line 3: are "Zürich" and "ZÜRICH" one node?' },
    { "  a b c\na 0   8\nb   0 9\nc 8 9 0\n", "line 2: the row has too few cells" },
    { "  a b c\na - 5 7\nb   - 9\nc     -\n", "line 3: the row has too few cells" },
    { "  b c d\na 5 2 1\nb   3 8\nc     4\n", "Write - in each blank cell" },
    { "km,a,b\na,0,500\nb,500,0\n", 'line 1: "km" is no latency' },
    { "Bandwidth (Mbps),a,b\na,0,40\nb,40,0\n", 'line 1: "Bandwidth (Mbps)" is no latency' },
    { "city,x,y\nparis,1,2\nrome,3,4\n", "line 1: no column has the name of a row" },
  })
end)

describe("a list of neighbours", function()
  reads("graph.txt", {
    { "#-\n# GMT Sat Dec 26\n# \n0 1 2\n1 2\n2\n3\n", "n0~n1 n0~n2 n1~n2 n3" },
    { "0 1 3\n1 0 2\n2 1 3\n3 0 2\n", "n0~n1 n0~n3 n1~n2 n2~n3", "a node and its neighbours" },
    { "0 1 2\n1 0 2\n2 0 1\n", "n0~n1 n0~n2 n1~n2" },
    { 'a: b, c\nb: "New York"\nd:\n', "New York~b a~b a~c d" },
    { "n0: ['n1', \"n2\"] and n3\n", "n0~n1 n0~n2 n0~n3" },
    { "London: Paris, New York\nParis: London\n", "London~New York London~Paris" },
    { "a: b, c and d\nb: c d,\n", "a~b a~c a~d b~c b~d" },
    { "rack-1: 1 2\nrack-2: 2\n", "n1~rack-1 n2~rack-1 n2~rack-2" },
    { "a: b 20\n20:\n", "a~b a~n20" },
    { 'node,neighbors\nn0,"n1,n2"\nn1,n2\nn2,\n', "n0~n1 n0~n2 n1~n2" },
    { "Node;Peers;Region\na;b c;east\nb;c;west\nc;;west\n", "a~b a~c b~c" },
    { "node,neighbours\n0,1,2\n1,3,4\n2,5\n", "n0~n1 n0~n2 n1~n3 n1~n4 n2~n5" },
    { "id,neighbor 1,neighbor 2\n0,1,2\n1,2,\n", "n0~n1 n0~n2 n1~n2" },
    { "node,links\nn0,\"['n1', 'n2']\"\nn1,[]\n", "n0~n1 n0~n2" },
    { 'name,connected to\nNew York,"Los Angeles, Rome"\nRome,New York\n',
      "Los Angeles~New York New York~Rome" },
    { '```json\n// two nodes\n{"n0": ["n1"]}\n```\n', "n0~n1" },
  })

  refuses("graph.txt", {
    { "a: b, c\nb: a, c\nd: none\n", 'line 3: is "none" one node?' },
    { "a: b 5ms, c 7ms\n", "line 1: is 5ms a neighbour or a latency?" },
    { "a: b 5 msec, c 7 msec\n", "line 1: is 5 a neighbour or a latency?" },
    { "a: b 20\nb: c 30\n", "line 1: is 20 a neighbour or a latency?" },
    { "0: 1 2.5\n", "line 1: is 2.5 a neighbour" }, { "a-b: 5\n", "line 1: is 5 a neighbour" },
    { '"New York": Rome\nOslo: New York\n', 'line 2: is "New York" one node?' },
    { "New York: Oslo, Rome\nOslo: New York, Rome\n", "Put names with spaces in quotes" },
    { "hub: n1..n4\n", 'line 1: is "n1..n4" one node?' },
    { "node,neighbors\na,b,20\nb,c,30\n", "line 2: is 20 a neighbour or a latency?" },
    { "node,neighbors\na,b c\nb,a\n", 'line 2: is "b c" one node?' },
    { "id,peer 1,peer 2\n1,a,b\n2,b,c\n", 'line 1: does "id" number the nodes or the links?' },
    { "n0:\n  - n1\n", "line 2: expected a line such as" }, { "n0: n1(10)\n", "line 1: expected" },
  })
end)

describe("a file of arrows", function()
  reads("graph.txt", {
    { "a -> b\nb->c;\n", "a~b b~c", "both directions" },
    { "a -- b 20\nb <-> c: 5 ms\n", "a~b:20 b~c:5" }, { "1 -> 2 3ms\n", "n1~n2:3" },
    { "0 -> 1, 2\n2 -> 3 -> 4 # a chain\n4 ->\n", "n0~n1 n0~n2 n2~n3 n3~n4" },
    { "n0-n1\nn1--n2 20\nn2–n3-n4\na-b\n", "a~b n0~n1 n1~n2:20 n2~n3 n3~n4" },
    { "us-east - eu-west\n", "eu-west~us-east" }, { '"New York" -> Rome\n', "New York~Rome" },
  })

  refuses("graph.txt", {
    { "0 -> 1\n1 -> 2 3\n", "line 2: is the last number a neighbour or a latency?" },
    { "New York - Boston\n", 'got "New York - Boston". Put names with spaces in quotes' },
    { "a -> b\nb -> New York\n", "Put names with spaces in quotes" },
  })
end)

describe("a name", function()
  reads("graph.intra", {
    { "Porto,+Portugal12 Lyon,+France7 14\nLyon,+France7 Graz3 9\n",
      "Graz3~Lyon +France7:9 Lyon +France7~Porto +Portugal12:14" },
    { "from,to\nRack 1,Rack 2\n", "Rack 1~Rack 2" },
    { "hub: ann bob\n", "ann~hub bob~hub" },
    { "Boston: Chicago Denver\nChicago: Denver\n", "Boston~Chicago Boston~Denver Chicago~Denver" },
    { "from,to\nMalmo\u{308},Malma\u{308}\n", "Malma\u{308}~Malmo\u{308}" },
  })

  refuses("graph.txt", {
    { "Boston: New York\nChicago: New York\n", 'line 1: is "New York" one node?' },
    { "boston: new york\nchicago: boston new york\n", 'line 1: is "new york" one node?' },
    { "from,to\nMalm\u{F6},Lund\nLund,Malmo\u{308}\n", "how an accent is stored" },
    { "from,to\nKiel,Lund\nLund,Kiel\u{200B}\n", "an invisible character" },
  })
end)

describe("JSON", function()
  reads("graph.json", {
    { '{"a": ["b "], "b": ["a", "c"], "c": ["b"], "d": []}', "a~b b~c d" },
    { '{"src": "c1", "body": {"type": "topology", "topology": {"0": [1]}}}', "n0~n1" },
    { '[["a", "b"], ["b", "c", 5], ["c", "d", {"rtt": 8}]]', "a~b b~c:5 c~d:4" },
    { '{"graph": {}, "nodes": [{"id": 1}, {"id": 2}, {"id": 7}], '
      .. '"edges": [{"source": 1, "target": 2, "weight": 3, "delay": 4}]}', "n1~n2:4 n7" },
    { '{"nodes": [{"name": "a"}, {"name": "b"}], "links": [{"source": 1, "target": 0}]}', "a~b" },
    { '{"nodes": [{"id": "a"}, {"id": "b"}], "links": [{"source": 1, "target": 0}]}', "a~b" },
    { '{"nodes": [{"name": "a"}, {"name": "b"}], "links": [{"from": "a", "to": "b"}]}', "a~b" },
    { '{"elements": {"edges": [{"data": {"source": "a", "target": "b"}}]}}', "a~b" },
    { '{"edges": [{"data": {"x": 1}, "latency": 5, "source": "a", "target": "b"}]}', "a~b:5" },
  })

  refuses("graph.json", {
    { '{\n"n0": ["n1"],\n}', "line 3: expected a graph in JSON" },
    { '{"nodes": [{"id": [0, 0]}], "edges": [{"source": [0, 0], "target": [0, 0]}]}',
      "node 1: the id of a node must be a string or a number" },
    { '{"regions": ["a"], "latency": [[1]]}', "give it as --network" },
    { '{"a": {"b": 5}}', 'the entry "a": expected neighbours' },
    { "[[0, 1, 1], [1, 0, 0], [1, 0, 0]]", "link 1: is it a link?" },
    { '{"nodes": ["a"], "links": [["a", "x"]]}', 'link 1: there is no node with the id "x"' },
  })
end)

describe("GraphML", function()
  local FILE = [[<?xml version="1.0"?><graphml>
    <key id="d0" for="node" attr.name="label"/> <key id="d2" for="edge" attr.name="weight"/>
    <key id="d1" for="edge" attr.name="latency"><default>9</default></key>
    <graph edgedefault="directed"><data key="d0">Mine</data>
      <node id="0"><data key="d0">Z&#252;rich &amp; Zug</data></node>
      <node id="1"><data key="d0"><![CDATA[<b>]] .. "]]>" .. [[</data></node>
      <node id='2'><data key="d0">%s</data></node> <!-- <node id="3"/> -->
      <edge source="0" target="1"><data key="d1">2.5</data><data key="d2">7</data></edge>
      <edge target="%s" source="1" />
    </graph></graphml>]]

  it("names numbered nodes by their labels, if these differ", function()
    assert.equal("<b>~New York:9 <b>~Zürich & Zug:2.5",
      (read(FILE:format("New York", 2), "zoo.GraphML")))
    assert.equal("n0~n1:2.5 n1~n2:9", (read(FILE:format("&lt;b>", 2), "zoo.graphml")))
  end)

  local KEY = '<key id="d" for="edge" attr.name="latency"/>'
  local EDGE = '<edge source="a" target="b"><data key="d">4</data></edge>'

  reads("graph.graphml", {
    { "<graphml>" .. KEY .. '<graph><edge id="a->b" source="a" target="b"><data key="d">4'
      .. "<!-- and -->5</data></edge></graph></graphml>", "a~b:45" },
    { '<!DOCTYPE graphml SYSTEM "x.dtd"><g:graphml><g:graph><g:edge source="a" target="b"/>'
      .. '<y:edge source="b" target="c"/></g:graph></g:graphml>', "a~b" },
    { '<graphml><desc>nested</desc>' .. KEY .. '<graph><node id="a"><graph><node id="b"/></graph>'
      .. '</node><edge source="a" target="b"><data key="d">4</data><graph><data key="d">9</data>'
      .. '</graph><data key="x"><node id="c"/></data></edge></graph></graphml>', "a~b:4" },
    { '<graphml><key id="p" for="port" attr.name="latency"><default>7</default></key><graph>'
      .. '<edge source="a" sourceport="p" target="b"/></graph></graphml>', "a~b" },
  })

  refuses("graph.graphml", {
    { "<graphml><graph>" .. EDGE .. "</graph>\n<graph/></graphml>", "line 2: the file has a" },
    { '<graphml><graph>\n<locator href="x"/></graph></graphml>', "line 2: a locator refers" },
    { "<graphml><graph><hyperedge/></graph></graphml>", "a hyperedge is not a link" },
    { '<!DOCTYPE g [<!ENTITY x "a">]><graphml/>', "has an ENTITY" },
    { "<graphml><graph>\n<node id='a'></graph></graphml>", 'line 2: expected </node>' },
    { "<graphml><graph><node id=a/></graph></graphml>", "expected a tag such as" },
    { FILE:format("x", 5), 'line 9: there is no node with the id "5"' },
    { FILE:sub(1, 200), "expected </graphml>" },
    { '<graphml><node id="a"/>\n<node id="a"/></graphml>', "line 2: an earlier node is called" },
  })
end)

describe("GML", function()
  reads("graph.gml", {
    { '# mine\nCreator "a [b"\ngraph [\n node [ id 0 label "Z&#252;rich" graphics [ id 9 ] ]\n'
      .. ' node [ id 1 label "New York" ] edge [ source 0 target 1 delay 5.5 value 2 ]\n'
      .. " edge [ source 1 target 1 ] ]", "New York~Zürich:5.5" },
    { 'graph [ node [ id 0 label "None" ] node [ id 1 label "None" ] edge [ source 0 target 1 ] ]',
      "n0~n1" },
    { 'graph [ node [ id 0 label "Z&uuml;rich &euro;" ] node [ id 1 label "A&B;" ] # no ]\n'
      .. " edge [ source +00 target 1 delayTime 90.0 latency 14.0 ] ]", "A&B;~Zürich €:14" },
    { "Version [ edge [ source 5 target 6 ] ] graph [ edge [ source 0 target 1 ] ]", "n0~n1" },
  })

  refuses("graph.gml", {
    { "graph [ edge [ source 0 target 1 ] ]\ngraph [ ]", "line 2: the file has a second graph" },
    { "graph [ edge [ source 0 target 1 target 2 ] ]", 'the edge has a second "target"' },
    { "graph [\n node [ id 0 ]\n", "line 2: a bracket is not closed" },
    { "graph [\n edge [ source ]\n]", "line 2: expected a key and its value" },
    { "graph [\n edge [ source 0 ]\n]", 'line 2: the link has no "target"' },
  })
end)

describe("DOT", function()
  reads("graph.dot", {
    { 'strict graph "g" { rankdir=LR; node [shape=box]; a -- b -- "c d" [weight=3]; e }',
      "a~b b~c d e" },
    { "digraph {\n// a -> z\na:out -> { b c } /* ; */ [label=<<b>x</b>>]\n}", "a~b a~c" },
    { 'graph { subgraph s { edge [latency=4]; a -- b } b -- c; c -- d [label="7 ms"] }',
      "a~b:4 b~c c~d:7" },
    { 'graph { 1 -- 2 [label=5]; 2 -- "a\\"x" }', 'a"x~n2 n1~n2' },
    { 'graph { "Os\\\nlo" -- b; Oslo -- c; "Os" /* and */ + "lo" -- d }', "Oslo~b Oslo~c Oslo~d" },
    { "graph { a [label=<x &gt; <b>y</b>>]; <b> -- c; b -- a }", "a~b b~c" },
    { "graph { subgraph s { a; b } c -- subgraph s {} ; c -- d }", "a~c b~c c~d" },
    { "graph { subgraph s { edge [latency=4] } subgraph s { a -- b } b -- c }", "a~b:4 b~c" },
    { "graph { 1.0 -- 1; 1 -- 2 }", "1.0~n1 n1~n2" },
    { "graph { 0.0 -- 1.0 }", "n0~n1" },
    { "strict graph { a -- b [latency=5]; b -- a [latency=7]; a -- b }", "a~b:7" },
    { 'graph { a -- b [latency=5, label="9 ms"] }', "a~b:5" },
  })

  refuses("graph.gv", {
    { "graph {\n us-east -- b }", "line 2: expected a name" }, { "a -- b", "line 1: expected DOT" },
    { "graph {\n a -- b\n", "line 2: expected a name" },
    { "graph { a -- b [label=5ms] }", 'put "5ms" in quotes' },
    { "graph { a -- b }\ngraph { c }", "line 2: the file has a second graph" },
    { 'graph { "a b" -- "a  b" }', "only in spaces" },
  })
end)

describe("a graph file", function()
  it("is parsed once by a host that keeps the outcome, and again when it changes", function()
    local text, parse = "a b\n", spy.on(graph_file, "parse")
    finally(function() parse:revert() end)
    local host = { read = function() return text end, parsed = {} }
    graphs.resolve("links.txt", graphs.nodes_in("links.txt", host), host)
    assert.same({ "n1" }, graphs.resolve("links.txt", { "n0", "n1" }, host).neighbours.n0)
    assert.spy(parse).was.called(1)
    text = "a c\n"
    assert.same({ "a", "c" }, graphs.nodes_in("links.txt", host))
  end)

  it("with too many nodes is refused before its later lines are read", function()
    local text = "a b\nb c\nc d\nd e\ne f\nf g\n" .. 'g "not closed\n'
    local _, why = failure.catch(graph_file.parse, "a", text, 3)
    assert.matches("more than 3 nodes", why)
    assert.equal(3, #graph_file.parse("a", "from to\na b\nb c\n", 3).nodes)
  end)
end)

describe("a matrix with a column of row numbers", function()
  reads("a.csv", {
    { ",From,a,b,c\n0,a,0,20,110\n1,b,20,0,105\n2,c,110,105,0\n", "a~b:20 a~c:110 b~c:105" },
    { ",rtt,a,b\n1,a,0,20\n2,b,20,0\n", "a~b:10" },
    { ",a,b,c\n0,0,20,110\n1,20,0,105\n2,110,105,0\n", "a~b:20 a~c:110 b~c:105" },
    { ",0,1,2\n0,0,5,9\n1,5,0,7\n2,9,7,0\n", "n0~n1:5 n0~n2:9 n1~n2:7" },
  })
end)

describe("a link with several latencies", function()
  reads("a.dot", {
    { "graph { edge [latency=100]; a--b; b--c [rtt=10] }", "a~b:100 b~c:5" },
    { 'graph { edge [latency=100]; a--b ["max latency"=900] }', "a~b:100" },
    { "graph { a--b [latency=5]; a--b [latency=50]; b--c [latency=9] }", "a~b:5 b~c:9",
      "5 to 9 ms; a repeated link has its lowest latency, such as 5 ms from a to b" },
    { "graph { a--b [latency=50]; a--b [latency=5] }", "a~b:5" },
  })
  reads("a.graphml", {
    { [[<graphml><key id="l" for="edge" attr.name="latency"><default>7</default></key>
      <key id="r" for="edge" attr.name="rtt"/><graph><node id="a"/><node id="b"/><node id="c"/>
      <edge source="a" target="b"><data key="r">100</data></edge><edge source="b" target="c"/>
      </graph></graphml>]], "a~b:50 b~c:7" },
  })
end)
