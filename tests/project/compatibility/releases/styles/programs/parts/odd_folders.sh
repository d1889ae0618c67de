#!/bin/sh
# Starts node_odd_folders.lua twice in each of some odd folders, and prints the offsets it sends.
top=$PWD
init='{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}'
for name in "two words" "it's 100%d" "größe" "-dash" "a.lua"; do
  mkdir "$top/$name" "$top/$name data"
  cp node_odd_folders.lua "$top/$name/my node.lua"
  chmod a-w "$top/$name"
  for _ in 1 2; do
    (cd "$top/$name" && echo "$init" | "$top/node" --data "../$name data" "my node.lua") |
      grep -o '"offset":[0-9]*'
  done
  ls "$top/$name"
  ls "$top/$name data/n0"
  chmod u+w "$top/$name"
done
