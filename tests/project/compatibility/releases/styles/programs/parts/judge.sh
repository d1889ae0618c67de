#!/bin/sh
# Runs a workload on parts/adder.lua. Prints the mark, and what its checker wrote after "found".
./sim test parts/adder.lua -w "$@" --node-count 1 --time-limit 2 --rate 20 --strict >screen 2>&1
status=$?
grep -o -e '[^ ]* [A-Z]*VALID' -e 'found .*' screen
exit $status
