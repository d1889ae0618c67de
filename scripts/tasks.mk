# The targets for longer tests, searches, benchmarks, pages and releases. The Makefile includes this
# file, and has the build. `make help ALL=1` lists all targets.
#
# A target that runs tests is called test-NAME. It first gets its packages, and then runs the tests
# in scripts/isolated.

.PHONY: test-slow test-times test-c test-lua test-page test-native test-servers test-suites \
  test-arm64 test-ext4 test-maelstrom test-published-bugs test-core test-posix test-threads \
  test-checked test-fuzz playground site test-site docs figures bench bench-guard bench-steady \
  bench-large variant-tables test-planted-bugs test-raft-libraries test-false-alarms test-recovery \
  test-mutants test-combinations test-faults test-checkers test-typos test-crashes test-soak test-nats \
  test-reboots test-multi-host test-cut-links test-restore test-compatibility test-upgrade test-determinism test-valgrind dist \
  tarball rockspec cross test-debian test-dist fuzz-programs

# These store runs, and do not go through scripts/env, which says why this is set.
test-page test-published-bugs test-typos: export HEARSAY_CHECK_STORE = 1

TIER = slow full

test-slow: ## run the tests that make test leaves out (TIER=slow or full; PART=1/4)
	@scripts/deps build test
	@$(MAKE) -s all test-programs
	@specs=$$(scripts/specs $(TIER)) && scripts/isolated scripts/test $(BUILD) \
	  $(if $(filter slow,$(TIER)),$(SLOW_TESTS)) $$specs

test-times: ## list the tests that are too slow for make test, on Linux
	@scripts/deps build test
	@$(MAKE) -s all executables
	@. scripts/env && for spec in $$(scripts/specs quick); do HEARSAY_BUILD=$(BUILD) LC_ALL=C.UTF-8 \
	  scripts/isolated ./node --lua scripts/busted.lua --helper scripts/test_times.lua \
	  --exclude-tags=slow,full $${spec%:*}; done | grep ' s tests/' | sort -rn

test-c: ## run the unit tests of the C code
	@scripts/deps build test
	@$(MAKE) -s test-programs
	@scripts/isolated scripts/test $(BUILD) $(TESTS)

test-lua: ## run the busted specs: Lua modules, challenges, command lines, simulations
	@scripts/deps build test
	@$(MAKE) -s all executables
	@scripts/isolated scripts/test $(BUILD) $(SPECS)

test-page: ## look at the pages in a headless Chromium (ONLY=text); after make playground, at that too
	@scripts/deps build page
	@$(MAKE) -s all
	+@[ ! -d vendor/local/emscripten ] || scripts/playground
	@scripts/isolated python3 tests/sim/pages/main.py "$(ONLY)"

# $(call specs_at,START..): the specs whose paths begin so. A start without a spec is an error.
specs_at = $(foreach start,$1,$(or $(filter $(start)%,$(SPECS)),$(error no spec begins with $(start))))

# Another build changes only the C code, so it repeats only the tests that drive that code.
CORE_SPECS = $(call specs_at,$(shell grep '^tests/' tests/core.txt))
POSIX_SPECS = $(call specs_at,tests/node/ tests/sim/runs/real_time_)

# Specs of what runs threads: sweeps over seeds, logs that a thread syncs, worlds of processes.
THREADED_SPECS = $(call specs_at,tests/sim/commands/explore/explore_ tests/sim/commands/compare/compare_ \
  tests/node/data_ tests/sim/units/explore/task_ tests/sim/units/batch/long_sweep_ \
  tests/sim/runs/real_time_)

# The unit tests that start threads, except test_watchdog: ThreadSanitizer holds signals back from
# code that calls nothing, as the loops that the watchdog is to end.
THREADED_TESTS = $(addprefix $(BUILD)/tests/c/test_,ids storage) \
  $(addprefix $(BUILD)/tests/c/sim/test_,bind_memory memory_watch sweep world)

test-native: ## run a program of each installed language in virtual time, and in real time
	@scripts/deps build test
	@$(MAKE) -s all executables
	@. scripts/env && LANGUAGES=all HEARSAY_BUILD=$(BUILD) \
	  scripts/isolated ./node --lua scripts/busted.lua -o plainTerminal \
	  tests/sim/supervisor/native/languages_spec.lua tests/sim/supervisor/native/explore_spec.lua

test-servers: ## run real servers and applications in virtual time; it unpacks them into vendor/local
	@scripts/deps build test drivers
	@scripts/deps servers
	@$(MAKE) -s all executables
	@./node --lua tests/sim/findings/published/install.lua shrunk
	@servers=$$PWD/vendor/local/servers/usr; PATH=$$PATH:$$servers/bin \
	  LD_LIBRARY_PATH=$$servers/lib/$(PROCESSOR)-linux-gnu \
	  scripts/isolated scripts/test $(BUILD) $$(scripts/specs servers)

test-suites: ## run tests of CPython and Go natively and in a node, and compare (ONLY=text; QUICK=1)
	@scripts/deps build go
	@scripts/deps suites
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated python3 -B tests/sim/reference/suites/main.py

test-arm64: ## run the supervisor's specs and real servers under emulated arm64 kernels (ONLY=text; QUICK=1)
	@scripts/deps build arm64 $(if $(QUICK),,go)
	@scripts/deps sources
	@$(MAKE) -s $(BUILD)/embed
	@tests/sim/supervisor/arm64/run --packages
	+@scripts/isolated tests/sim/supervisor/arm64/run $(BUILD)

test-ext4: ## compare the simulated disk with a scratch ext4 image, as root (SEEDS=30; ONLY=kind)
	@scripts/deps build
	@$(MAKE) -s all
	@scripts/isolated ./node --lua tests/sim/reference/ext4/main.lua

test-maelstrom: ## run the solutions under Maelstrom (ONLY=3e; MAELSTROM=path)
	@scripts/deps build
	@$(MAKE) -s all
	@scripts/isolated ./node --lua tests/sim/reference/maelstrom/main.lua build/maelstrom

test-published-bugs: ## score explore on published bugs of real servers (SEEDS=100; ONLY=text; SHRINK=no; QUICK=1)
	@scripts/deps build test
	@scripts/deps servers
	@$(MAKE) -s all $(BUILD)/tests/project/bench/measure
	@./node --lua tests/sim/findings/published/install.lua
	@scripts/isolated ./node --lua tests/sim/findings/published/main.lua $(BUILD)

test-core: ## run the unit tests and the specs that tests/core.txt lists (for SAN=address,undefined)
	@scripts/deps build test
	@$(MAKE) -s all test-programs
	@scripts/isolated scripts/test $(BUILD) $(TESTS) $(CORE_SPECS)

test-posix: ## run the unit tests and the specs of code that makes system calls (for POSIX=1)
	@scripts/deps build test
	@$(MAKE) -s all test-programs
	@scripts/isolated scripts/test $(BUILD) $(TESTS) $(POSIX_SPECS)

test-threads: ## run the unit tests and the specs of code with threads (for SAN=thread)
	@scripts/deps build test
	@$(MAKE) -s all $(THREADED_TESTS)
	@scripts/isolated scripts/test $(BUILD) $(THREADED_TESTS) $(THREADED_SPECS)

test-checked: ## run the unit tests and the specs of C modules with a Lua that checks itself
	@[ build/checked-lua/lib/liblua5.4.a -nt vendor/sources.txt ] || scripts/checked-lua build/checked-lua
	@LUA_PREFIX=build/checked-lua $(MAKE) BUILD=build/checked \
	  EXCEPT='^tests/(challenges|live|node|project|sim/(commands|runs|supervisor))/' test-core

SECONDS = 60
FUZZ_BUILD = build/clang-fuzzer-no-link-address-undefined

test-fuzz: ## feed each parser and the challenges hostile input (SECONDS=60 for each fuzzer; ONLY=text)
	@scripts/deps build test ci
	@. scripts/env && $(MAKE) -s CC=clang$$llvm_suffix BUILD=$(FUZZ_BUILD) \
	  SAN=fuzzer-no-link,address,undefined fuzz-programs
	@scripts/isolated scripts/fuzz $(FUZZ_BUILD) $(SECONDS)

fuzz-programs: $(FUZZERS)

playground: ## write build/playground.html, the simulator in a browser
	@scripts/deps build
	@scripts/deps playground
	@$(MAKE) -s all
	+@scripts/playground

site: playground ## write build/site: the manual with search, and the playground
	@scripts/deps site
	@. scripts/env && scripts/site/build

test-site: site ## try the search of the site in a headless Chromium
	@scripts/deps page
	@FILES=site_check.py scripts/isolated python3 tests/sim/pages/main.py

docs: all ## write the reference pages and lua/types from the code
	@./node --lua scripts/docs.lua

figures: all ## write the figures of our solutions that challenge shows
	@./node --lua scripts/our_figures.lua > $(BUILD)/our_figures.lua
	@mv $(BUILD)/our_figures.lua lua/sim/challenge/our_figures.lua

BENCH_PROGRAMS = $(BUILD)/tests/project/bench/measure $(if $(LIVE),$(BUILD)/tests/project/bench/nats)

$(BENCH_PROGRAMS): %: %.o $(LIBRARY)
	@$(LINK) -o $@ $< $(LIBRARY) -lm $(if $(LIVE),@$(BUILD)/nats.libs)

$(BUILD)/tests/project/bench/disk_logs: %: %.o $(LIBRARY)
	@$(LINK) -o $@ $< $(LIBRARY) -lsqlite3 -llmdb $(SYSTEM_LIBS)

# $(call for_rows,NAMES,COMMAND): the command, if ONLY selects one of the benchmarks with those names.
# A benchmark without its packages is skipped, so the command may fail.
for_rows = $(if $(if $(ONLY),$(findstring $(ONLY),$1),all),$2 || true)
FLOODS = flood on 1,000; flood on 10,000
MAP_MERGES = map, merge
GRAPHS = topology of 12,000 nodes; topology of 1,000 cities

bench: ## run the benchmarks, each beside its baseline (ONLY=text); 20 minutes
	@scripts/deps build test
	@$(call for_rows,$(FLOODS),scripts/deps simulators)
	@$(call for_rows,$(GRAPHS),scripts/deps igraph)
	@$(call for_rows,disk log,scripts/deps stores)
	@$(call for_rows,Node.js,scripts/deps nodejs)
	@$(call for_rows,$(MAP_MERGES),scripts/deps yjs)
	@$(call for_rows,server redis,scripts/deps redis)
	@$(call for_rows,server etcd; beside etcd; new disk,scripts/deps etcd)
	@$(MAKE) -s all $(BENCH_PROGRAMS)
	@$(call for_rows,disk log,$(MAKE) -s $(BUILD)/tests/project/bench/disk_logs)
	@. scripts/env && unset HEARSAY_CHECK_STORE && scripts/isolated ./node --lua tests/project/bench/main.lua $(BUILD) "$(ONLY)"

bench-guard: ## compare the instructions per message with the committed figures (UPDATE=1: commit new)
	@scripts/deps build
	@$(MAKE) -s all
	@scripts/isolated ./node --lua tests/project/bench/guard.lua $(BUILD) "$(CC)" $(if $(UPDATE),update)

bench-steady: ## see that memory stays the same over ten million messages
	@scripts/deps build
	@$(MAKE) -s all $(BENCH_PROGRAMS)
	@scripts/isolated ./node --lua tests/project/bench/steady.lua $(BUILD)

bench-large: ## flood 100,000 nodes, and check that all get every value; 19 GB and 5 minutes
	@scripts/deps build
	@$(MAKE) -s all
	scripts/isolated ./sim test tests/project/bench/floods/node.lua --node-count 100000 --topology random:4 --latency 10 \
	  --rate 20 --time-limit 5 --store $(BUILD)/bench/store

variant-tables: ## run every solution without and with faults, and write the tables of the variants (SEEDS=5; 25 minutes)
	@scripts/deps build
	@$(MAKE) -s all
	@scripts/isolated ./node --lua scripts/atlas.lua "$(SEEDS)" "$(ONLY)"

test-planted-bugs: ## explore finds known bugs that we plant (SEEDS=1000; ONLY=text; PROGRAMS=libraries; FACTS=without; QUICK=1)
	$(if $(filter-out libraries,$(PROGRAMS)),$(error PROGRAMS must be libraries, or empty for our own code))
	@scripts/deps build $(PROGRAMS)
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated ./node --lua tests/sim/findings/planted/main.lua $(PROGRAMS)

test-raft-libraries: ## build lin-kv nodes on three Raft libraries into build/libraries, and try each
	@scripts/deps build
	@scripts/deps libraries || echo "deps: the adapters that need these are skipped"
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated ./node --lua tests/sim/findings/libraries/main.lua

# The correct programs are our solutions, or with PROGRAMS=servers PostgreSQL and Redis with
# fsync=always, or with PROGRAMS=services a small service with each of its usual defences.
test-false-alarms: ## explore finds nothing in correct programs (SEEDS=100; PROGRAMS=servers or services; TOGETHER=1)
	@scripts/deps build
	@$(MAKE) -s all
ifeq ($(PROGRAMS),)
	@scripts/isolated ./node --lua tests/challenges/survive.lua $(SEEDS)
else ifeq ($(PROGRAMS),servers)
	@scripts/deps servers
	for name in redis postgres; do \
	  scripts/isolated ./sim explore challenges/servers/$$name.lua --seeds $(or $(SEEDS),200) || exit; done
else ifeq ($(PROGRAMS),services)
	@scripts/deps servers
	for habit in plain breaker backoff shed bucket warm ramp cached recycle cron crashonly; do \
	  scripts/isolated ./sim explore tests/sim/supervisor/servers/services/shop.lua habit=$$habit \
	  --seeds $(or $(SEEDS),60) || exit; done
else
	$(error PROGRAMS must be servers or services, or empty for our solutions)
endif

test-recovery: ## disturb loaded clusters, and check that each recovers (SEEDS=200 FROM=1 ONLY=text)
	@scripts/deps build
	@$(MAKE) -s all
	@scripts/isolated ./node --lua tests/lua/protocols/recovery/main.lua

test-mutants: export HEARSAY_BUILD = $(BUILD)
test-mutants: export COMPILER = $(CC) -std=c23 $(SYSTEM) -Icore -O1
test-mutants: export TEST_LINKER = $(LINK) $(TEST_LINK)
test-mutants: export TEST_LIBRARIES = $(LIBRARY) @$(BUILD)/lua-test.libs @$(BUILD)/cmocka.libs $(SYSTEM_LIBS)
test-mutants: ## change each condition, assignment, call and bound of the protocols, and see a test fail (ONLY=text AGAIN=1)
	@scripts/deps build test lint
	@$(MAKE) -s all test-programs
	@. scripts/env && parser=$$(first_file "share/lua/5.1 share/lua/5.4" luacheck/parser.lua) && \
	  LUACHECK=$${parser%/luacheck/*} scripts/isolated ./node --lua tests/lua/protocols/mutants/main.lua

test-combinations: ## correct nodes pass under any command, fault, network and engine (COUNT=300 SEED=1)
	@scripts/deps build test
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated ./node --lua tests/sim/findings/verdicts/main.lua combinations

test-faults: ## each fault takes effect on a canary, or is reported as idle (COUNT=300 SEED=1)
	@scripts/deps build test
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated ./node --lua tests/sim/findings/verdicts/main.lua canaries

test-checkers: ## the checkers catch nodes that get one kind of reply wrong (COUNT=300 SEED=1 ONLY=text)
	@scripts/deps build test
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated ./node --lua tests/sim/findings/verdicts/main.lua saboteurs

test-typos: ## misspell each name of some scripts, and score how often the screen names the typo
	@scripts/deps build
	@$(MAKE) -s all
	@scripts/isolated ./node --lua tests/sim/findings/typos/main.lua

ROUNDS = 100

test-crashes: ## kill -9 real nodes under load, and see that they keep what they acknowledged (ROUNDS=100)
	@scripts/deps build
	@$(MAKE) -s all
	@trap '' PIPE; scripts/isolated ./node --lua tests/node/crash/small_disk.lua
	@trap '' PIPE; scripts/isolated ./node --lua tests/node/crash/main.lua $(ROUNDS)

MB = 2000

test-soak: ## feed gigabytes to a node: all answered, and memory stays the same (MB=2000)
	@scripts/deps build
	@$(MAKE) -s all
	@trap '' PIPE; scripts/isolated ./node --lua tests/node/soak/main.lua $(MB)

test-nats: export LIVE_COMPILE = $(CC) $(ALL_CFLAGS) $(LDFLAGS) @$(BUILD)/lua.cflags
test-nats: export LIVE_LIBRARIES = $(addprefix $(BUILD)/core/main/,live.o program.o not_embedded.o) \
  $(LIBRARY) @$(BUILD)/lua.libs $(SYSTEM_LIBS)
NATS_SUITES = $(or $(SUITE),trixie sid)
test-nats: ## run the specs of ./live with the servers and libnats of newer Debian releases (SUITE="trixie sid")
	@scripts/deps build test live
	@$(MAKE) -s all executables
	@scripts/test-nats --packages $(NATS_SUITES)
	@scripts/isolated scripts/test-nats $(BUILD) $(NATS_SUITES)

test-reboots: ## reboot, stop, cut and replace the machines of live clusters: nothing is lost (SECONDS=60 SEED=1)
	@scripts/deps build live nodejs
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated node tests/live/reboots.mjs $(SECONDS) $(or $(SEED),1)

test-multi-host: ## run the challenges on five hosts with real servers, in namespaces (ONLY=text; 15 minutes)
	@scripts/deps build live wasm go
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated tests/live/hosts run ./node --lua tests/live/main.lua "$(ONLY)"

test-restore: ## restore a backup on three empty hosts with real servers, in namespaces, with a kill in each step
	@scripts/deps build test live
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated tests/live/hosts run busted tests/live/restore_kills_spec.lua

test-cut-links: ## cut the links between three hosts with real servers, in namespaces, and check status and data
	@scripts/deps build live
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated tests/live/hosts run ./node --lua tests/live/cut_links.lua

test-compatibility: ## check the last release's programs, and stored data of every format (ONLY=text; QUICK=1; UPDATE=1: record)
	@scripts/deps build
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated ./node --lua tests/project/compatibility/releases/main.lua "$(ONLY)"

test-upgrade: ## upgrade clusters of the last release under load (ONLY=pattern; QUICK=1; OLD=its built tree)
	@scripts/deps build nodejs
	@$(MAKE) -s all
	@. scripts/env && old=$(or $(OLD),$$(./node --lua tests/project/compatibility/upgrade/old_tree.lua)) && \
	  if [ -n "$$old" ]; then scripts/isolated node tests/project/compatibility/upgrade/main.mjs "$$old" "$(ONLY)"; \
	  else echo "error: make test-upgrade needs the git history, or OLD" >&2; exit 1; fi

test-determinism: ## run the same seeds in other processes, address layouts, threads and builds, and compare
	@scripts/deps build
	@scripts/deps sources || true
	@$(MAKE) -s all
	+@scripts/isolated scripts/twice $(BUILD)

test-valgrind: ## run a selection of tests, nodes and runs of the simulator under memcheck
	@scripts/deps build test lint
	@$(MAKE) -s all test-programs
	@scripts/isolated scripts/valgrind $(BUILD)

# For the tarball: it needs nothing of the machine but the kernel. The linker's part of
# -fhardened does not apply to a static executable, so the rule spells it out.
$(BUILD)/hearsay-static: $(addprefix $(BUILD)/core/main/,hearsay.o node_main.o program.o no_dlopen.o) \
  $(BUILD)/embedded.o $(LIBRARY) $(BUILD)/lua.libs
	@echo "  link    $@"
	@$(filter-out -fhardened,$(LINK)) -static-pie -s -Wl,-z,relro,-z,now \
	  -Wl,--gc-sections,--wrap=dlopen,--wrap=dlerror -o $@ $(filter %.o,$^) \
	  $(LIBRARY) @$(BUILD)/lua-test.libs $(SYSTEM_LIBS)

# Debian has no static libnats, so the packages have the shared one in lib/. Unlike a RUNPATH, an RPATH
# also finds the libraries of that library. This rule spells out the linker's hardening too.
$(BUILD)/hearsay-live-portable: $(addprefix $(BUILD)/core/main/,live.o program.o) $(LIVE_OBJECTS) \
  $(BUILD)/embedded.o $(LIBRARY) $(BUILD)/lua.libs
	@echo "  link    $@"
	@$(filter-out -fhardened,$(LINK)) -pie -s -Wl,-z,relro,-z,now \
	  -Wl,--disable-new-dtags,-rpath,'$$ORIGIN/lib' -o $@ $(filter %.o,$^) $(LIBRARY) \
	  @$(BUILD)/lua.libs @$(BUILD)/nats.libs $(SYSTEM_LIBS)

PACKAGED = $(BUILD)/hearsay $(BUILD)/hearsay-live
PORTABLE = $(if $(filter Linux,$(shell uname)),$(BUILD)/hearsay-static $(BUILD)/hearsay-live-portable,$(PACKAGED))

# For LuaRocks, which names the folder.
.PHONY: install-rock
install-rock: $(EXECUTABLES)
	@mkdir -p "$(BINDIR)" && cp $^ "$(BINDIR)"
	@$(if $(LIVE),,echo "For hearsay live: install libnats-dev (cnats in Homebrew) and then this rock again")

# The packages are built in a folder of their own, with GCC's hardening. By callgrind, that costs a
# message 1 % more instructions. We leave out the zeroing of local variables, which would make it 3 %.
IS_CLANG = $(shell $(CC) -dM -E - </dev/null | grep __clang__)
HARDENING = $(if $(IS_CLANG),,-fhardened -Wno-hardened -ftrivial-auto-var-init=uninitialized)
HARDENED = NATIVE=$(BUILD)-hardened/native CFLAGS="$(CFLAGS) $(HARDENING)"

# The tarball has a Lua of its own, so GCC can optimise it together with the host, by a profile of
# scripts/package/train. Code that the training does not reach is optimised as usual.
TUNED = $(HARDENED) BUILD=$(BUILD)-tuned LUA_FROM=source
GCC_AR = $(if $(findstring gcc,$(CC)),$(subst gcc,gcc-ar,$(CC)),gcc-ar)
PROFILE = $(CURDIR)/$(BUILD)-tuned/profile
WITH_PROFILE = AR=$(GCC_AR) TUNING="$(HARDENING) -flto=auto -ffp-contract=off \
  -fprofile-use=$(PROFILE) -fprofile-partial-training -fprofile-correction -Wno-missing-profile"

dist: ## write a tarball, a .deb, a rockspec and a Homebrew formula into build/dist
	@scripts/deps build dist
	@$(MAKE) -s tarball rockspec
	@scripts/package/formula "$(GIT_URL)"
	@! command -v dpkg-deb >/dev/null || $(MAKE) -s $(HARDENED) BUILD=$(BUILD)-hardened pack-deb

tarball: ## write only the tarball
	@scripts/deps build dist
	@rm -rf "$(PROFILE)" $(BUILD)-tuned/options
	@$(if $(IS_CLANG),,$(MAKE) -s $(TUNED) TUNING="$(HARDENING) -fprofile-generate=$(PROFILE)" train)
	@$(MAKE) -s $(TUNED) $(if $(IS_CLANG),,$(WITH_PROFILE)) pack-tarball

.PHONY: train pack-tarball pack-deb
train: $(BUILD)/hearsay
	@scripts/isolated scripts/package/train $<

pack-tarball: $(PORTABLE)
	@scripts/package/tarball $^

pack-deb: $(BUILD)/hearsay $(BUILD)/hearsay-live-portable
	@scripts/package/deb $^

rockspec: ## write a rockspec for luarocks install into build/dist (GIT_URL: by default, origin's)
	@scripts/package/rockspec "$(GIT_URL)"

# Every C file that a Mac compiles, including those that need libnats or cmocka to be linked.
.PHONY: portable-objects
portable-objects: $(TESTS:=.o) $(call helpers_in,tests/c) $(call helpers_in,tests/c/sim) $(FUZZERS:=.o) \
  $(BUILD)/tests/project/bench/measure.o $(BUILD)/tests/project/bench/nats.o \
  $(patsubst %.c,$(BUILD)/%.o,$(filter-out core/sim/supervisor/% %/no_dlopen.c,$(SOURCES)))

cross: ## build the one executable for macOS and for Linux on arm64, and run the last under qemu
	@scripts/deps build test live
	@scripts/deps sources
	@scripts/deps cross || echo "deps: the runs on arm64 are skipped"
	@$(MAKE) -s all $(BUILD)/embed
	+@scripts/isolated scripts/cross $(BUILD)

test-debian: dist ## follow the README in a bare Debian, as a plain user; needs root to make it (SUITE=trixie)
	@scripts/deps debian
	@$(MAKE) -s all
	@scripts/test-debian $(or $(SUITE),trixie)

test-dist: dist ## install each package, and run a challenge and the cart (ROOT: a bare Debian for chroot)
	@scripts/deps packages test live
	@$(MAKE) -s all
	@. scripts/env && scripts/isolated scripts/package/try "$(ROOT)"
