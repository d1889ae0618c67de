"""The baseline of graphs.lua: prints the figures of `hearsay topology --json`, from igraph.

The argument is a CSV file with an edge list, or with a symmetric table of latencies.
"""

import csv
import json
import sys

import igraph


def read_links(path: str) -> list[list[str]]:
    with open(path, newline="", encoding="utf-8") as file:
        header, *rows = csv.reader(file)
    if header[0]:
        return rows
    return [
        [row[0], header[column]]
        for count, row in enumerate(rows)
        for column in range(1, count + 1)
        if float(row[column])
    ]


def main() -> None:
    graph = igraph.Graph.TupleList(read_links(sys.argv[1])).simplify()
    paths = graph.path_length_hist(directed=False)  # one pass for the diameter and the mean
    figures = {
        "nodes": graph.vcount(),
        "links": graph.ecount(),
        "parts": len(graph.components()),
        "diameter": max(hops for hops, _, pairs in paths.bins() if pairs),
        "mean-path": paths.mean,
        "clustering": graph.transitivity_avglocal_undirected(mode="zero"),
        "cut-nodes": len(graph.articulation_points()),
    }
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
