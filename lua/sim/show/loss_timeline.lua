--- The timeline of a lost value, under its former name.

return require "sim.diagnosis.loss_timeline"
