#!/bin/bash
# As wrappers do: subshells, a pipeline, a background job, a sleep, and at last an exec.
here=$(cd "$(dirname "$0")" && pwd)
echo "started $(date +%s.%N) as $$ with $RANDOM" | tr a-z A-Z >&2
sleep 0.01 &
wait
exec "${1:-python3}" "$here/threads.py"
