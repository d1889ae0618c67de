# Builds ./node and ./sim, and has the everyday targets. scripts/tasks.mk has the others.
#
#   make help                    the everyday targets; ALL=1 adds the others
#   make CC=clang SAN=address    another compiler, a sanitizer (address, undefined, thread,
#                                or several with commas): each has its own folder in build/
#   make CFLAGS="-O0 -g"         other options; what they concern is built again
#   make LUA_FROM=source         with the Lua that vendor/ names, as on macOS: see vendor/README.md
#   make POSIX=1                 as on systems other than Linux: see core/README.md

SAN =
POSIX =
LUA_FROM =
PREFIX = /usr/local
CFLAGS = -O2 -g

WARNINGS = -Wall -Wextra -Wpedantic -Wshadow -Wstrict-prototypes -Wmissing-prototypes \
  -Wwrite-strings -Wundef -Wconversion -Wformat=2 -Wvla -Wnull-dereference

# In CI a warning is an error, except with sanitizers, which confuse the flow analysis of some.
WERROR = $(if $(CI),-Werror)
ifneq ($(SAN),)
  SANITIZE = -fsanitize=$(SAN) -fno-omit-frame-pointer -fno-sanitize-recover=all
endif

empty =
space = $(empty) $(empty)
comma = ,
BUILD = build/$(subst $(space),-,$(notdir $(CC))$(if $(SAN),-$(subst $(comma),-,$(SAN)))$(if $(POSIX),-posix)$(LUA_FROM:%=-%))
export CC LUA_FROM

SYSTEM = $(if $(POSIX),-U__linux__ -D_DEFAULT_SOURCE,-D_GNU_SOURCE)
# Without fused multiply-add, which would change the last bits of random latencies on arm64.
ALL_CFLAGS = -std=c11 -ffp-contract=off $(SYSTEM) -Icore $(WARNINGS) $(if $(SAN),,$(WERROR)) \
  $(CFLAGS) $(SANITIZE) $(CPPFLAGS)
COMPILE = $(CC) $(ALL_CFLAGS) -MMD -MP
LINK = $(CC) $(CFLAGS) $(SANITIZE) $(LDFLAGS)
SYSTEM_LIBS = -lm -ldl -lpthread

# A plain make names each file that it compiles. Targets such as demo and test name only folders.
ifeq ($(MAKELEVEL),0)
  PROGRESS = echo "  compile $<"
else
  PROGRESS = $(if $(filter $<,$(firstword $(sort $(wildcard $(<D)/*.c)))),echo "  compile $(<D)")
endif

# The host needs only its own layers. In a tree without core/sim, it is all that is built.
HOST_LAYERS = base wire store script node bind
HAS_SIM := $(wildcard core/sim)
HOST_LIBRARY = $(BUILD)/libhost.a
LIBRARY = $(if $(HAS_SIM),$(BUILD)/libsim.a) $(HOST_LIBRARY)
SOURCES := $(sort $(wildcard core/*/*.c core/*/*/*.c))
HOST_OBJECTS = $(patsubst %.c,$(BUILD)/%.o,$(filter $(foreach layer,$(HOST_LAYERS),core/$(layer)/%),$(SOURCES)))
SIM_OBJECTS = $(patsubst %.c,$(BUILD)/%.o,$(filter core/disk/% core/turn/% core/sim/%,$(SOURCES)))
LIVE_OBJECTS = $(patsubst %.c,$(BUILD)/%.o,$(filter core/live/%,$(SOURCES)))
LIVE := $(if $(HAS_SIM),$(shell scripts/libs has nats && echo live))
# The supervisor runs native programs in virtual time. It exists for Linux on these processors, each
# of which has a file in core/supervisor/tracee.
PROCESSORS = x86_64 aarch64
PROCESSOR := $(filter $(PROCESSORS),$(shell $(CC) -dumpmachine 2>/dev/null | sed -n 's/-.*linux.*//p'))
SUPERVISOR = $(if $(and $(HAS_SIM),$(PROCESSOR)),build/native/supervisor)
SOURCES := $(filter-out $(patsubst %,core/supervisor/tracee/%.c,$(filter-out $(PROCESSOR),$(PROCESSORS))),$(SOURCES))
# All builds with one compiler share its objects. They have no sanitizers, since those read the
# processor's clock, which the supervisor traps.
NATIVE = build/$(subst /,-,$(subst $(space),-,$(CC)))/native
NATIVE_COMPILE = $(CC) -std=c11 -D_GNU_SOURCE -Icore $(WARNINGS) $(WERROR) $(CFLAGS) $(CPPFLAGS) -MMD -MP
SUPERVISOR_OBJECTS = $(patsubst %.c,$(NATIVE)/%.o,$(filter core/disk/% core/supervisor/%,$(SOURCES)) \
  $(addprefix core/base/,bytes.c hash.c map.c rng.c system.c) \
  $(addprefix core/wire/,json_read.c json_write.c number.c utf8.c))
EXECUTABLES = $(BUILD)/hearsay $(LIVE:%=$(BUILD)/hearsay-%)
# The unit tests replace functions when they are linked, which Apple's linker cannot do.
tests_in = $(if $(filter Darwin,$(shell uname)),,$(patsubst %.c,$(BUILD)/%,$(wildcard $1/test_*.c)))
helpers_in = $(patsubst %.c,$(BUILD)/%.o,$(filter-out $1/test_%,$(wildcard $1/*.c)))
HOST_TESTS := $(call tests_in,tests/c)
SIM_TESTS := $(filter-out $(if $(SUPERVISOR),,%/test_sockets),$(call tests_in,tests/c/sim))
TESTS = $(HOST_TESTS) $(SIM_TESTS)
FUZZERS = $(patsubst %.c,$(BUILD)/%,$(wildcard tests/fuzz/*.c))
SPECS = $(sort $(shell find tests -name '*_spec.lua' ! -path 'tests/servers/*' 2>/dev/null))
SLOW_SPECS = $(shell grep '^tests/' tests/slow.txt 2>/dev/null)

# What tests can make fail: failing_alloc.h and failing_calls.h in tests/c.
FAILING_ALLOC = malloc calloc realloc strdup
FAILING_CALLS = read write system_poll pipe fork fcntl waitpid ftruncate fsync rename
TEST_LINK = $(addprefix -Wl$(comma)--wrap=,$(FAILING_ALLOC) $(FAILING_CALLS))

# Builds on all processors, unless told otherwise. These targets call make again for what
# they need once the packages are there; two of them at once would build the same files.
ifeq ($(MAKELEVEL)$(filter -j%,$(MAKEFLAGS)),0)
  MAKEFLAGS += -j$(shell getconf _NPROCESSORS_ONLN || echo 2)
endif
ifneq ($(filter demo test test-host test-slow test-c test-lua test-page test-core test-posix test-threads test-checked check lint,$(MAKECMDGOALS)),)
.NOTPARALLEL:
endif

.DELETE_ON_ERROR:
.PHONY: all FORCE help deps docs demo test test-slow test-c test-lua test-core test-posix test-threads test-checked \
  test-page test-programs executables check fuzz fuzz-programs playground atlas published planted survive survive-long \
  libraries planted-libraries endure combinations canaries saboteurs typos crash soak hosts reboots twice valgrind \
  test-arm64 test-ext4 test-native test-suites releases bench bench-guard bench-steady bench-large lint format install dist rockspec \
  cross site test-site test-dist uninstall clean

all: node $(if $(HAS_SIM),sim) $(LIVE) $(SUPERVISOR) ## build ./node and ./sim, and with libnats ./live
	@[ -L "node challenges" ] || ln -s challenges "node challenges"

help: ## this list (ALL=1: with the other targets)
	@scripts/help $(if $(ALL),--all)

# The programs are what was built last: one file with the one in the build folder.
node sim live hearsay: %: $(BUILD)/% FORCE
	@[ $@ -ef $< ] || ln -f $< $@ 2>/dev/null || cp $< $@

hearsay: ## build ./hearsay: the node, the simulator and their files in one executable

$(BUILD)/sim $(BUILD)/live $(BUILD)/hearsay $(BUILD)/hearsay-live: $(BUILD)/core/main/program.o
$(BUILD)/node $(BUILD)/hearsay: $(BUILD)/core/main/node_main.o
$(BUILD)/hearsay $(BUILD)/hearsay-live: $(BUILD)/embedded.o
$(BUILD)/live: $(BUILD)/core/main/not_embedded.o
$(EXECUTABLES): NO_DEBUG_INFO = $(if $(SAN),,-Wl$(comma)-S)

# The files inside the executable: see core/base/bundle.h, and lua/sim/base/assets.lua to read them.
BUNDLED = $(shell find lua challenges -type f ! -name '.*' ! -name Cargo.lock \
  ! -path 'lua/playground/*' ! -path '*/node_modules/*' | LC_ALL=C sort) $(OTHER_PAGES)
OTHER_PAGES = README.md .github/CONTRIBUTING.md lua/playground/README.md vendor/README.md \
  $(sort $(wildcard core/README.md core/*/README.md tests/README.md tests/*/README.md))

# A build for another system names one that runs here.
EMBED = $(BUILD)/embed

$(BUILD)/embedded.c: $(BUNDLED) $(BUILD)/bundled $(EMBED)
	@$(EMBED) $(BUNDLED) >$@

$(BUILD)/embed: $(addprefix $(BUILD)/core/,main/embed.o base/bytes.o base/hash.o base/lz.o)
	@$(LINK) -o $@ $^

$(BUILD)/embedded.o: $(BUILD)/embedded.c core/main/embedded.h core/base/bundle.h
	@$(PROGRESS)
	@$(CC) -Icore -c -o $@ $<

$(BUILD)/node: $(BUILD)/core/main/$(if $(HAS_SIM),node,host).o
$(BUILD)/sim $(BUILD)/hearsay: $(BUILD)/%: $(BUILD)/core/main/%.o
$(BUILD)/node $(BUILD)/sim $(BUILD)/hearsay: $(LIBRARY) $(BUILD)/lua.libs
	@echo "  link    $@"
	@$(LINK) $(NO_DEBUG_INFO) -o $@ $(filter %.o,$^) $(LIBRARY) @$(BUILD)/lua.libs $(SYSTEM_LIBS)

$(BUILD)/live $(BUILD)/hearsay-live: $(BUILD)/core/main/live.o $(LIVE_OBJECTS) $(LIBRARY) $(BUILD)/lua.libs
	@echo "  link    $@"
	@$(LINK) $(NO_DEBUG_INFO) -o $@ $(filter %.o,$^) $(LIBRARY) @$(BUILD)/lua.libs @$(BUILD)/nats.libs $(SYSTEM_LIBS)

build/native/supervisor: $(BUILD)/supervisor FORCE
	@mkdir -p $(@D)
	@[ $@ -ef $< ] || ln -f $< $@ 2>/dev/null || cp $< $@

$(BUILD)/supervisor: $(SUPERVISOR_OBJECTS)
	@mkdir -p $(@D)
	@echo "  link    $@"
	@$(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^

# The one executable has the supervisor linked in, unless it has a sanitizer.
ifneq ($(if $(SAN),,$(SUPERVISOR)),)
$(BUILD)/hearsay $(BUILD)/hearsay-static: $(NATIVE)/supervisor_main.o \
  $(filter-out %/main.o $(NATIVE)/core/base/% $(NATIVE)/core/disk/% $(NATIVE)/core/wire/%,$(SUPERVISOR_OBJECTS))
endif

$(NATIVE)/supervisor_main.o: core/supervisor/main/main.c $(NATIVE)/core/supervisor/main/main.o
	@$(CC) -std=c11 -D_GNU_SOURCE -Icore $(CFLAGS) $(CPPFLAGS) -Dmain=supervisor_main -c -o $@ $<

$(NATIVE)/%.o: %.c $(NATIVE)/options
	@mkdir -p $(@D)
	@$(PROGRESS)
	@$(NATIVE_COMPILE) -c -o $@ $<

$(BUILD)/core/live/%.o: core/live/%.c $(BUILD)/options $(BUILD)/lua.cflags $(BUILD)/nats.cflags
	@mkdir -p $(@D)
	@$(PROGRESS)
	@$(COMPILE) @$(BUILD)/lua.cflags @$(BUILD)/nats.cflags -c -o $@ $<

$(HOST_LIBRARY): $(HOST_OBJECTS)
$(BUILD)/libsim.a: $(SIM_OBJECTS)
$(LIBRARY): $(BUILD)/objects
	@rm -f $@
	@$(AR) rcs $@ $(filter %.o,$^)

$(BUILD)/core/%.o: core/%.c $(BUILD)/options $(BUILD)/lua.cflags
	@mkdir -p $(@D)
	@$(PROGRESS)
	@$(COMPILE) @$(BUILD)/lua.cflags -c -o $@ $<

$(BUILD)/tests/%.o: tests/%.c $(BUILD)/options $(BUILD)/lua.cflags $(BUILD)/cmocka.cflags
	@mkdir -p $(@D)
	@$(PROGRESS)
	@$(COMPILE) -D_GNU_SOURCE -Itests/c @$(BUILD)/lua.cflags @$(BUILD)/cmocka.cflags -c -o $@ $<

$(BUILD)/tests/c/sim/test_sockets: $(filter-out $(NATIVE)/core/supervisor/main/%, \
  $(filter $(NATIVE)/core/supervisor/%,$(SUPERVISOR_OBJECTS)))

$(SIM_TESTS): $(call helpers_in,tests/c/sim) $(BUILD)/libsim.a
$(TESTS): %: %.o $(call helpers_in,tests/c) $(HOST_LIBRARY) $(BUILD)/lua.libs $(BUILD)/cmocka.libs
	@$(LINK) $(TEST_LINK) -o $@ $(filter %.o,$^) $(filter %/libsim.a,$^) $(HOST_LIBRARY) \
	  @$(BUILD)/lua-test.libs @$(BUILD)/cmocka.libs $(SYSTEM_LIBS)

$(FUZZERS): %: %.o $(BUILD)/tests/c/fake_platform.o $(LIBRARY) $(BUILD)/lua.libs
	@$(LINK) -fsanitize=fuzzer -o $@ $< $(BUILD)/tests/c/fake_platform.o $(LIBRARY) \
	  @$(BUILD)/lua.libs $(SYSTEM_LIBS)

# Where the libraries are. One run of the script writes both files.
$(BUILD)/lua.cflags $(BUILD)/cmocka.cflags $(BUILD)/nats.cflags: $(BUILD)/%.cflags: scripts/libs scripts/env
	@scripts/libs write $* $(BUILD)

$(BUILD)/lua.cflags: scripts/pinned-lua vendor/sources.txt

$(BUILD)/lua.libs $(BUILD)/cmocka.libs $(BUILD)/nats.libs: %.libs: %.cflags ;

# Files that change when what they say changes: the options, the list of objects.
$(BUILD)/options: SAYS = $(COMPILE) $(LINK)
$(NATIVE)/options: SAYS = $(NATIVE_COMPILE) $(LDFLAGS)
$(BUILD)/objects: SAYS = $(HOST_OBJECTS) $(SIM_OBJECTS)
$(BUILD)/bundled: SAYS = $(BUNDLED)
$(BUILD)/options $(NATIVE)/options $(BUILD)/objects $(BUILD)/bundled: FORCE
	@mkdir -p $(@D)
	@echo '$(SAYS)' | cmp -s - $@ || echo '$(SAYS)' >$@

deps: ## install what building, tests and lint need
	@scripts/deps build test lint
	@echo "deps: everything is there"
	@scripts/checkers/install || echo "deps: except for some checkers of new files, which lint skips"
	@scripts/deps wasm || echo "deps: except for programs in WebAssembly, whose tests are skipped"
	@scripts/deps live || echo "deps: except for ./live, which needs the library of NATS"

demo: ## pass the hardest broadcast challenge, and then survive partitions
	@scripts/deps build
	@$(MAKE) -s node sim
	@scripts/demo

test: ## run the C tests and the quick specs (ONLY=text: by name)
	@scripts/deps build test
	@$(MAKE) -s all test-programs
	@scripts/test $(BUILD) $(TESTS) $(filter-out $(if $(ONLY),,$(SLOW_SPECS)),$(SPECS))

test-slow: ## run the other specs, which tests/slow.txt lists
	@scripts/deps build test
	@$(MAKE) -s all executables
	@scripts/test $(BUILD) $(SLOW_SPECS)

test-c: ## run the unit tests of the C code
	@scripts/deps build test
	@$(MAKE) -s test-programs
	@scripts/test $(BUILD) $(TESTS)

test-lua: ## run the busted specs: Lua modules, challenges, command lines, simulations
	@scripts/deps build test
	@$(MAKE) -s all executables
	@scripts/test $(BUILD) $(SPECS)

test-page: ## look at the pages in a headless Chromium (ONLY=text); with emcc, at the playground too
	@scripts/deps build page
	@$(MAKE) -s all
	+@! command -v emcc >/dev/null || scripts/playground
	@python3 tests/page/main.py "$(ONLY)"

# $(call specs_at,START..): the specs whose paths begin so. A start without a spec is an error.
specs_at = $(foreach start,$1,$(or $(filter $(start)%,$(SPECS)),$(error no spec begins with $(start))))

# Another build changes only the C code, so it repeats only the tests that drive that code.
CORE_SPECS = $(call specs_at,$(shell grep '^tests/' tests/core.txt))
POSIX_SPECS = $(call specs_at,tests/cli/node_ tests/sim/real_time_)

# Specs of what runs threads: sweeps over seeds, logs that a thread syncs, worlds of processes.
THREADED_SPECS = $(call specs_at,tests/cli/sim_explore_ tests/cli/sim_compare_ tests/cli/node_data_ \
  tests/lua/sim/explore/lookahead_ \
  tests/lua/sim/explore/task_ tests/lua/sim/batch/long_sweep_ tests/sim/real_time_)

# The unit tests that start threads, except test_watchdog: ThreadSanitizer holds signals back from
# code that calls nothing, as the loops that the watchdog is to end.
THREADED_TESTS = $(addprefix $(BUILD)/tests/c/test_,ids storage) \
  $(addprefix $(BUILD)/tests/c/sim/test_,bind_memory memory_watch sweep world)

test-native: ## run a program of each installed language in virtual time, and in real time
	@scripts/deps build test
	@$(MAKE) -s all executables
	@. scripts/env && LANGUAGES=all HEARSAY_BUILD=$(BUILD) ./node --lua scripts/busted.lua \
	  -o plainTerminal tests/native/languages_spec.lua tests/native/explore_spec.lua

test-servers: ## run real servers and applications in virtual time; it unpacks them into vendor/local
	@scripts/deps build test drivers
	@scripts/deps servers
	@$(MAKE) -s all executables
	@servers=$$PWD/vendor/local/servers/usr; PATH=$$PATH:$$servers/bin \
	  LD_LIBRARY_PATH=$$servers/lib/$(PROCESSOR)-linux-gnu scripts/test $(BUILD) $(wildcard tests/servers/*_spec.lua)

test-suites: ## run tests of CPython and Go natively and in a node, and compare (ONLY=text; QUICK=1)
	@scripts/deps build go
	@scripts/deps suites
	@$(MAKE) -s all
	@. scripts/env && python3 -B tests/suites/main.py

test-arm64: ## run the supervisor's specs and real servers under emulated arm64 kernels (ONLY=text; QUICK=1)
	@scripts/deps build arm64 $(if $(QUICK),,go)
	@$(MAKE) -s $(BUILD)/embed
	+@tests/arm64/run $(BUILD)

test-ext4: ## compare the simulated disk with a scratch ext4 image, as root (SEEDS=30; ONLY=kind)
	@scripts/deps build
	@$(MAKE) -s all
	@./node --lua tests/ext4/main.lua

published: ## score explore on published bugs of real servers (SEEDS=100; ONLY=text; SHRINK=no; QUICK=1)
	@scripts/deps build test
	@scripts/deps servers
	@$(MAKE) -s all $(BUILD)/tests/bench/measure
	@./node --lua tests/published/main.lua $(BUILD)

survive-servers: ## explore finds nothing in PostgreSQL, and in Redis with fsync=always (SEEDS=200)
	@scripts/deps build
	@scripts/deps servers
	@$(MAKE) -s all
	for name in redis postgres; do ./sim explore challenges/servers/$$name.lua --seeds $(or $(SEEDS),200) || exit; done

survive-habits: ## explore finds no failure in a correct service with any of its habits (SEEDS=60)
	@scripts/deps build
	@scripts/deps servers
	@$(MAKE) -s all
	for habit in plain breaker backoff shed bucket warm ramp cached recycle cron crashonly; do \
	  ./sim explore tests/servers/services/shop.lua habit=$$habit --seeds $(or $(SEEDS),60) || exit; done

test-core: ## run the unit tests and the specs that tests/core.txt lists (for SAN=address,undefined)
	@scripts/deps build test
	@$(MAKE) -s all test-programs
	@scripts/test $(BUILD) $(TESTS) $(CORE_SPECS)

test-posix: ## run the unit tests and the specs of what calls the system (for POSIX=1)
	@scripts/deps build test
	@$(MAKE) -s all test-programs
	@scripts/test $(BUILD) $(TESTS) $(POSIX_SPECS)

test-threads: ## run the unit tests and the specs of what has threads (for SAN=thread)
	@scripts/deps build test
	@$(MAKE) -s all $(THREADED_TESTS)
	@scripts/test $(BUILD) $(THREADED_TESTS) $(THREADED_SPECS)

test-checked: ## run the unit tests and the specs of C modules with a Lua that checks itself
	@[ -e build/checked-lua/lib/liblua5.4.a ] || scripts/checked-lua build/checked-lua
	@LUA_PREFIX=build/checked-lua $(MAKE) BUILD=build/checked EXCEPT='^tests/(cli|live|native|sim)/' test-core

test-programs: $(TESTS) executables

executables: $(EXECUTABLES)

lint: ## check style, layers, types and common faults
	@scripts/deps build test lint
	@$(MAKE) -s all $(BUILD)/cmocka.cflags
	@scripts/lint $(BUILD)

format: ## bring the C code into style
	clang-format -i $(wildcard core/*/*.[ch] core/*/*/*.[ch] tests/c/*.[ch] tests/c/*/*.[ch])

check: lint test ## lint and test

SECONDS = 60

fuzz: ## feed each parser and the challenges hostile input (SECONDS=60 for each fuzzer; ONLY=text)
	@scripts/deps build test ci
	@$(MAKE) -s CC=clang SAN=fuzzer-no-link,address,undefined fuzz-programs
	@scripts/fuzz build/clang-fuzzer-no-link-address-undefined $(SECONDS)

fuzz-programs: $(FUZZERS)

playground: ## write build/playground.html, the simulator in a browser
	@scripts/deps build playground
	@$(MAKE) -s all
	+@scripts/playground

site: playground ## write build/site: the manual with search, and the playground
	@scripts/deps site
	@. scripts/env && scripts/site/build

test-site: site ## try the search of the site in a headless Chromium
	@scripts/deps page
	@FILES=site_check.py python3 tests/page/main.py

docs: all ## write the reference pages and lua/types from the code
	@./node --lua scripts/docs.lua

BENCH_PROGRAMS = $(BUILD)/tests/bench/measure $(if $(LIVE),$(BUILD)/tests/bench/nats)

$(BENCH_PROGRAMS): %: %.o $(LIBRARY)
	@$(LINK) -o $@ $< $(LIBRARY) -lm $(if $(LIVE),@$(BUILD)/nats.libs)

$(BUILD)/tests/bench/disk_logs: %: %.o $(LIBRARY)
	@$(LINK) -o $@ $< $(LIBRARY) -lsqlite3 -llmdb $(SYSTEM_LIBS)

bench: ## run the benchmarks, each beside its baseline (ONLY=text); 10 minutes
	@scripts/deps build test
	@scripts/deps bench || true
	@scripts/deps servers || true
	@$(MAKE) -s all $(BENCH_PROGRAMS)
	@$(MAKE) -s $(BUILD)/tests/bench/disk_logs || true
	@./node --lua tests/bench/main.lua $(BUILD) "$(ONLY)"

bench-guard: ## count instructions a message, beside the committed figures (UPDATE=1: commit new)
	@scripts/deps build
	@$(MAKE) -s all
	@./node --lua tests/bench/guard.lua $(BUILD) "$(CC)" $(if $(UPDATE),update)

bench-steady: ## see that memory stays the same over ten million messages
	@scripts/deps build
	@$(MAKE) -s all $(BENCH_PROGRAMS)
	@./node --lua tests/bench/steady.lua $(BUILD)

bench-large: ## flood 100,000 nodes, and check that all get every value; 12 GB and 7 minutes
	@scripts/deps build
	@$(MAKE) -s all
	./sim test tests/bench/floods/node.lua --node-count 100000 --topology random:4 --latency 10 \
	  --rate 20 --time-limit 5 --store $(BUILD)/bench/store

atlas: ## run every solution without and with faults, and write the tables of the variants (SEEDS=5; 15 minutes)
	@scripts/deps build
	@$(MAKE) -s all
	@./node --lua scripts/atlas.lua "$(SEEDS)" "$(ONLY)"

planted: ## plant known bugs, and see whether explore finds each (SEEDS=1000; ONLY=text; FACTS=without; QUICK=1)
	@scripts/deps build
	@$(MAKE) -s all
	@./node --lua tests/planted/main.lua

libraries: ## build lin-kv nodes on three Raft libraries into build/libraries, and try each
	@scripts/deps build
	@scripts/deps libraries || echo "deps: the adapters that need these are skipped"
	@$(MAKE) -s all
	@. scripts/env && ./node --lua tests/libraries/main.lua

planted-libraries: ## as planted, with the bugs in those nodes
	@scripts/deps build libraries
	@$(MAKE) -s all
	@. scripts/env && ./node --lua tests/planted/main.lua libraries

survive-long: ## survive with over 20,000 seeds in all: explore must find nothing
	@$(MAKE) -s survive SEEDS=700

survive: ## explore every right node with the faults it survives (SEEDS=100; TOGETHER=1: all at once)
	@scripts/deps build
	@$(MAKE) -s all
	@./node --lua tests/sim/survive.lua $(SEEDS)

endure: ## disturb loaded clusters, and see each get back to normal (SEEDS=200 FROM=1 ONLY=text)
	@scripts/deps build
	@$(MAKE) -s all
	@./node --lua tests/endure/main.lua

combinations: ## correct nodes under any command, fault, network and engine: nothing is found (COUNT=300 SEED=1)
	@scripts/deps build test
	@$(MAKE) -s all
	@. scripts/env && ./node --lua tests/verdicts/main.lua combinations

canaries: ## a program that only one fault breaks: it dies, or the result calls the fault idle (COUNT=300 SEED=1)
	@scripts/deps build test
	@$(MAKE) -s all
	@. scripts/env && ./node --lua tests/verdicts/main.lua canaries

saboteurs: ## spoil one kind of reply of each correct node, and see it caught (COUNT=300 SEED=1 ONLY=text)
	@scripts/deps build test
	@$(MAKE) -s all
	@. scripts/env && ./node --lua tests/verdicts/main.lua saboteurs

typos: ## misspell each name of some scripts, and score how often the screen names the typo
	@scripts/deps build
	@$(MAKE) -s all
	@./node --lua tests/typos/main.lua

ROUNDS = 100

crash: ## kill -9 real nodes under load, and see that they keep what they acknowledged (ROUNDS=100)
	@scripts/deps build
	@$(MAKE) -s all
	@trap '' PIPE; ./node --lua tests/crash/small_disk.lua
	@trap '' PIPE; ./node --lua tests/crash/main.lua $(ROUNDS)

MB = 2000

soak: ## feed gigabytes to a node: all answered, and memory stays the same (MB=2000)
	@scripts/deps build
	@$(MAKE) -s all
	@trap '' PIPE; ./node --lua tests/soak/main.lua $(MB)

reboots: ## reboot, stop, cut and replace the machines of live clusters: nothing is lost (SECONDS=60 SEED=1)
	@scripts/deps build
	@$(MAKE) -s all
	@. scripts/env && if [ -x live ] && command -v nats-server >/dev/null && command -v node >/dev/null; \
	  then node tests/live/reboots.mjs $(SECONDS) $(or $(SEED),1); \
	  else echo "no ./live, nats-server or Node.js: skipped"; fi

hosts: ## run the challenges on five hosts with real servers, as root (ONLY=text; 15 minutes)
	@scripts/deps build live wasm
	@$(MAKE) -s all
	@. scripts/env && ./node --lua tests/live/main.lua "$(ONLY)"

releases: ## check that programs and data of earlier releases still work (ONLY=text; UPDATE=1: record theirs)
	@scripts/deps build
	@$(MAKE) -s all
	@. scripts/env && ./node --lua tests/releases/main.lua "$(ONLY)"

twice: ## run the same seeds in other processes, address layouts, threads and builds, and compare
	@scripts/deps build
	@$(MAKE) -s all
	+@scripts/twice $(BUILD)

valgrind: ## run a selection of tests, nodes and runs of the simulator under memcheck
	@scripts/deps build test lint
	@$(MAKE) -s all test-programs
	@scripts/valgrind $(BUILD)

install: all $(EXECUTABLES) ## install the program hearsay (PREFIX=/usr/local, DESTDIR)
	@scripts/install add "$(DESTDIR)$(PREFIX)" $(EXECUTABLES)

# For the tarball: it needs nothing of the machine but the kernel.
$(BUILD)/hearsay-static: $(addprefix $(BUILD)/core/main/,hearsay.o node_main.o program.o no_dlopen.o) \
  $(BUILD)/embedded.o $(LIBRARY) $(BUILD)/lua.libs
	@echo "  link    $@"
	@$(LINK) -static -s -Wl,--gc-sections,--wrap=dlopen,--wrap=dlerror -o $@ $(filter %.o,$^) \
	  $(LIBRARY) @$(BUILD)/lua-test.libs $(SYSTEM_LIBS)

PORTABLE = $(BUILD)/hearsay$(if $(filter Linux,$(shell uname)),-static)

dist: ## write a tarball, a .deb, a rockspec and a Homebrew formula into build/dist
	@scripts/deps build dist
	@$(MAKE) -s $(PORTABLE) $(BUILD)/hearsay rockspec
	@scripts/package/tarball $(PORTABLE)
	@scripts/package/formula "$(GIT_URL)"
	@! command -v dpkg-deb >/dev/null || scripts/package/deb $(BUILD)/hearsay

rockspec: ## write a rockspec for luarocks install into build/dist (GIT_URL: by default, origin's)
	@scripts/package/rockspec "$(GIT_URL)"

cross: ## build the one executable for macOS and for Linux on arm64, and run the last under qemu
	@scripts/deps build
	@scripts/deps cross || echo "deps: the runs on arm64 are skipped"
	@$(MAKE) -s all $(BUILD)/embed
	+@scripts/cross $(BUILD)

test-dist: dist ## install each package, and pass a challenge with it (ROOT: a bare Debian for chroot)
	@scripts/deps packages test
	@$(MAKE) -s all
	@. scripts/env && scripts/package/try "$(ROOT)"

uninstall: ## remove what install put there
	@scripts/install remove "$(DESTDIR)$(PREFIX)"

clean: ## remove everything the build made
	rm -rf build node sim live hearsay "node challenges"

-include $(wildcard $(SOURCES:%.c=$(BUILD)/%.d) $(SUPERVISOR_OBJECTS:.o=.d) $(BUILD)/tests/*/*.d \
  $(BUILD)/tests/*/*/*.d)
