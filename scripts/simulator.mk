# Builds the simulator, its supervisor, ./live, and the one executable that bundles them with their
# Lua files. The Makefile includes this file, and has the host and the options of the compiler.

# --- The simulator --------------------------------------------------------------------------------

SIM_OBJECTS = $(patsubst %.c,$(BUILD)/%.o,$(filter-out core/sim/supervisor/%,$(filter core/sim/%,$(SOURCES))))

all: $(if $(HAS_SIM),sim)

$(BUILD)/libsim.a: $(SIM_OBJECTS)
$(BUILD)/sim: $(addprefix $(BUILD)/core/main/,program.o sim.o)

# --- The supervisor -------------------------------------------------------------------------------

# The supervisor runs native programs in virtual time. It exists for Linux on these processors, each
# of which has a file in core/sim/supervisor/tracee.
PROCESSORS = x86_64 aarch64
PROCESSOR := $(filter $(PROCESSORS),$(if $(findstring linux,$(MACHINE)),$(firstword $(subst -, ,$(MACHINE)))))
SUPERVISOR = $(if $(and $(HAS_SIM),$(PROCESSOR)),build/native/supervisor)
SOURCES := $(filter-out $(patsubst %,core/sim/supervisor/tracee/%.c,$(filter-out $(PROCESSOR),$(PROCESSORS))),$(SOURCES))
# All builds with one compiler share its objects. They have no sanitizers, since those read the
# processor's clock, which the supervisor traps.
NATIVE = build/$(subst /,-,$(subst $(space),-,$(CC)))/native
NATIVE_COMPILE = $(CC) -std=c23 -D_GNU_SOURCE -Icore $(WARNINGS) $(WERROR) $(CFLAGS) $(CPPFLAGS) -MMD -MP
SUPERVISOR_OBJECTS = $(patsubst %.c,$(NATIVE)/%.o,$(filter core/sim/disk/% core/sim/supervisor/%,$(SOURCES)) \
  $(addprefix core/base/,bytes.c hash.c map.c rng.c system.c) \
  $(addprefix core/wire/,json_read.c json_write.c number.c utf8.c))

all: $(SUPERVISOR)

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
  $(filter-out %/main.o $(NATIVE)/core/base/% $(NATIVE)/core/sim/disk/% $(NATIVE)/core/wire/%,$(SUPERVISOR_OBJECTS))
endif

$(NATIVE)/supervisor_main.o: core/sim/supervisor/main/main.c $(NATIVE)/core/sim/supervisor/main/main.o
	@$(CC) -std=c23 -D_GNU_SOURCE -Icore $(CFLAGS) $(CPPFLAGS) -Dmain=supervisor_main -c -o $@ $<

$(NATIVE)/%.o: %.c $(NATIVE)/options
	@mkdir -p $(@D)
	@$(PROGRESS)
	@$(NATIVE_COMPILE) -c -o $@ $<

$(NATIVE)/options: SAYS = $(NATIVE_COMPILE) $(LDFLAGS)
$(NATIVE)/options: FORCE | compiler
	@$(WRITE_IF_CHANGED)

# --- Real machines --------------------------------------------------------------------------------

LIVE_OBJECTS = $(patsubst %.c,$(BUILD)/%.o,$(filter core/live/%,$(SOURCES)))
LIVE := $(if $(HAS_SIM),$(shell scripts/libs has nats && echo live))

all: $(LIVE)

$(LIVE_OBJECTS): NATS_CFLAGS = @$(BUILD)/nats.cflags
$(LIVE_OBJECTS): $(BUILD)/nats.cflags

$(BUILD)/live: $(addprefix $(BUILD)/core/main/,program.o not_embedded.o)
$(BUILD)/live $(BUILD)/hearsay-live: $(BUILD)/core/main/live.o $(LIVE_OBJECTS) $(LIBRARY) $(BUILD)/lua.libs
	@echo "  link    $@"
	@$(LINK) $(NO_DEBUG_INFO) -o $@ $(filter %.o,$^) $(LIBRARY) @$(BUILD)/lua.libs @$(BUILD)/nats.libs $(SYSTEM_LIBS)

# --- The one executable ---------------------------------------------------------------------------

EXECUTABLES = $(BUILD)/hearsay $(LIVE:%=$(BUILD)/hearsay-%)

hearsay: ## build ./hearsay: the node, the simulator and their files in one executable

executables: $(EXECUTABLES)

$(BUILD)/hearsay: $(addprefix $(BUILD)/core/main/,node_main.o hearsay.o)
$(BUILD)/hearsay $(BUILD)/hearsay-live: $(BUILD)/core/main/program.o $(BUILD)/embedded.o
$(EXECUTABLES): NO_DEBUG_INFO = $(if $(SAN),,-Wl$(comma)-S)

# The files inside the executable: see core/base/bundle.h, and lua/sim/base/assets.lua to read them.
BUNDLED = $(shell { find lua challenges -type f ! -name '.*' ! -name Cargo.lock \
  ! -path 'lua/playground/*' ! -path '*/node_modules/*'; printf '%s\n' $(OTHER_PAGES); } | LC_ALL=C sort)
OTHER_PAGES = README.md .github/CONTRIBUTING.md vendor/README.md \
  $(shell find core tests -name README.md ! -path '*/node_modules/*' | LC_ALL=C sort)

# A build for another system names one that runs here. Its Lua may differ, so it makes no bytecode.
EMBED = $(BUILD)/embed

$(BUILD)/embedded.c: $(BUNDLED) $(BUILD)/bundled $(EMBED)
	@$(EMBED) $(if $(filter $(BUILD)/embed,$(EMBED)),--compile) $(BUILD)/embedded.bin $(BUNDLED) >$@

# A tool of the build needs no hardening, which would make a link with LTO warn.
$(BUILD)/embed $(BUILD)/precompile: $(BUILD)/%: $(BUILD)/core/main/%.o $(LIBRARY) $(BUILD)/lua.libs
	@$(filter-out -fhardened,$(LINK)) -o $@ $< $(LIBRARY) @$(BUILD)/lua.libs $(SYSTEM_LIBS)

$(BUILD)/embedded.o: $(BUILD)/embedded.c core/main/embedded.h core/base/bundle.h
	@$(PROGRESS)
	@$(CC) -std=c23 -Icore -c -o $@ $<

$(BUILD)/bundled: SAYS = $(BUNDLED)
$(BUILD)/bundled: FORCE
	@$(WRITE_IF_CHANGED)

# --- The bytecode of a clone's modules: see core/script/precompiled.h -----------------------------

ifeq ($(EMBED),$(BUILD)/embed)
sim: | build/precompiled
endif

# Programs that are running have mapped the old file, so the new one is written beside it.
build/precompiled: $(BUILD)/precompile $(filter-out lua/types/%,$(filter lua/%.lua,$(BUNDLED)))
	@$^ >$@.$$$$ && mv $@.$$$$ $@
