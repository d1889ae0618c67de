/* modules.h - the C modules of the simulator. */
#ifndef HEARSAY_SIM_BIND_MODULES_H
#define HEARSAY_SIM_BIND_MODULES_H

#include "bind/bind.h"

/* Module openers, as require calls them. */
int bind_editor(lua_State *L);        /* hearsay.editor: a line from a terminal, for the console */
int bind_edn(lua_State *L);           /* hearsay.edn: reads the histories of Jepsen */
int bind_folders(lua_State *L);       /* hearsay.folders: makes folders and links */
int bind_graph_figures(lua_State *L); /* hearsay.graph_figures: distances and clustering */
int bind_images(lua_State *L);        /* hearsay.images: temporary files that all threads share */
int bind_inputs(lua_State *L);        /* hearsay.inputs: the files that runs have read */
int bind_journal(lua_State *L);       /* hearsay.journal: the messages of a run, for its page */
int bind_machine(lua_State *L);       /* hearsay.machine: files, time and threads */
int bind_stored(lua_State *L);        /* hearsay.stored: reads the logs of folders and backups */
int bind_tracer(lua_State *L); /* hearsay.tracer: the fields of a journal that carry values */
int bind_world(lua_State *L);  /* hearsay.world: the simulated cluster */

/* Registers the modules that scripts use with `require`, by calling bind_modules. If the Lua state
 * does not belong to a node, it also registers the simulator's modules. Except in a real node, it
 * turns on the check of surplus.h. May raise a Lua error. */
void bind_all_modules(lua_State *L);

#endif
