-- The network of the atlas's long outage: 2 Mbit/s for each node, and 20 ms one way.
return { latency = 20, bandwidth = 2 }
