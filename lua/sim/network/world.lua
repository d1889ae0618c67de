--- The preset `world`: eight regions on five continents, and 100 Mbit/s for each node.
--
-- The round-trip times are the averages that IBM Cloud published for its regions from 17 August to
-- 15 September 2024 (github.com/ibm-cloud-docs/vpc, _include-segments/network-latency.md). Within a
-- region, a round trip takes 2 ms, as that page gives for the zones of Dallas. Jitter and bandwidth
-- are our choices.
-- @module sim.network.world

return {
  regions = {
    "washington", "frankfurt", "tokyo", "dallas", "london", "sydney", "sao-paulo", "toronto",
  },
  round_trip = {
    { 2, 91, 166, 32, 76, 214, 118, 20 },
    { 91, 2, 228, 123, 13, 250, 197, 93 },
    { 166, 231, 2, 143, 242, 115, 284, 162 },
    { 31, 123, 143, 2, 113, 185, 145, 34 },
    { 75, 13, 242, 113, 2, 261, 187, 83 },
    { 216, 250, 115, 186, 261, 2, 327, 214 },
    { 119, 198, 285, 146, 187, 328, 2, 130 },
    { 19, 92, 161, 34, 82, 215, 130, 2 },
  },
  jitter = 1,
  bandwidth = 100,
}
