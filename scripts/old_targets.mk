# The names that targets had up to 0.14.0. They keep working, but `make help` does not list them.

.PHONY: atlas canaries combinations crash endure fuzz hosts libraries maelstrom mutants planted \
  planted-libraries published reboots releases saboteurs soak survive survive-habits survive-long \
  survive-servers twice typos upgrade valgrind

atlas: variant-tables
canaries: test-faults
combinations: test-combinations
crash: test-crashes
endure: test-recovery
fuzz: test-fuzz
hosts: test-multi-host
libraries: test-raft-libraries
maelstrom: test-maelstrom
mutants: test-mutants
planted: test-planted-bugs
published: test-published-bugs
reboots: test-reboots
releases: test-compatibility
saboteurs: test-checkers
soak: test-soak
survive: test-false-alarms
twice: test-determinism
typos: test-typos
upgrade: test-upgrade
valgrind: test-valgrind

planted-libraries:
	@$(MAKE) -s test-planted-bugs PROGRAMS=libraries

survive-habits:
	@$(MAKE) -s test-false-alarms PROGRAMS=services

survive-long:
	@$(MAKE) -s test-false-alarms SEEDS=700

survive-servers:
	@$(MAKE) -s test-false-alarms PROGRAMS=servers
