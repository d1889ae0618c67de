--- The wall time at which virtual time starts, as in core/sim/clock.h.

return {
  US = 1767225600000000, -- 2026-01-01 UTC, in microseconds since 1970
}
