/* hearsay.editor: reads a line from a terminal, with the editing and the history of GNU Readline or
 * libedit. Whichever is installed is loaded at run time, so the build needs neither. Their callback
 * interface lets ^C end the wait for a key. */
#include "sim/bind/modules.h"
#include "sim/interrupt.h"

#include <dlfcn.h>
#include <locale.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <termios.h>
#include <unistd.h>

enum { POLL_MS = 200 }; /* the poll interval, which catches a ^C from just before the wait */

static struct {
  void (*install)(const char *prompt, void (*take)(char *line));
  void (*read_char)(void);
  void (*remove)(void);
  void (*add_history)(const char *line);
} library;

/* Optional functions of Readline 8. With them, Readline handles signals while we wait for a key: it
 * adapts to a resized window, restores the terminal around ^Z, and ends a history search at ^C. */
static struct {
  bool is_loaded;
  void (*check)(void);
  void (*leave_terminal)(void);
  void (*enter_terminal)(void);
  void (*reset_screen_size)(void);
  int (*redraw)(void);
} signals;

static char *typed; /* the line that was read; NULL at the end of the input */
static bool is_done;
static volatile sig_atomic_t must_stop;

/* Looks up a symbol, and stores it in the function pointer to which `function` points. It copies
 * the bytes, because C cannot cast a data pointer to a function pointer. Returns whether the symbol
 * exists. */
static int find(void *handle, const char *name, void *function)
{
  void *address = dlsym(handle, name);
  memcpy(function, (const void *)&address, sizeof address);
  return address != nullptr;
}

static void load_signals(void *handle)
{
  int *persists = dlsym(handle, "rl_persistent_signal_handlers");
  signals.is_loaded = persists != nullptr && find(handle, "rl_check_signals", &signals.check) &&
                      find(handle, "rl_cleanup_after_signal", &signals.leave_terminal) &&
                      find(handle, "rl_reset_after_signal", &signals.enter_terminal) &&
                      find(handle, "rl_reset_screen_size", &signals.reset_screen_size) &&
                      find(handle, "rl_forced_update_display", &signals.redraw);
  if (signals.is_loaded)
    *persists = 1;
}

/* Waits until the process is in the foreground, because otherwise the library would save the
 * shell's terminal settings as ours. This works because tcdrain() stops a background process until
 * `fg`. */
static void wait_for_foreground(void)
{
  (void)tcdrain(STDIN_FILENO);
}

static void note_stop(int signal_number)
{
  (void)signal_number;
  must_stop = 1;
}

/* Installs our own handler for ^Z, because Readline's handler would take the terminal back after
 * `bg`. Ours stays installed until Readline removes its handlers. */
static void catch_stop(void)
{
  struct sigaction action = {.sa_handler = note_stop};
  (void)sigemptyset(&action.sa_mask);
  (void)sigaction(SIGTSTP, &action, nullptr);
}

static void handle_signals(void)
{
  if (!signals.is_loaded)
    return;
  signals.check();
  if (!must_stop)
    return;
  signals.leave_terminal();
  (void)raise(SIGTSTP);
  must_stop = 0;
  wait_for_foreground();
  signals.enter_terminal();
  catch_stop();
  (void)signals.redraw();
}

static int load(const char *name)
{
  void *handle = dlopen(name, RTLD_NOW);
  if (handle == nullptr || !find(handle, "rl_callback_handler_install", &library.install) ||
      !find(handle, "rl_callback_read_char", &library.read_char) ||
      !find(handle, "rl_callback_handler_remove", &library.remove) ||
      !find(handle, "add_history", &library.add_history))
    return 0;
  /* Turns off the completion of file names. */
  int *inhibits_completion = dlsym(handle, "rl_inhibit_completion");
  if (inhibits_completion != nullptr)
    *inhibits_completion = 1;
  load_signals(handle);
  (void)setlocale(LC_CTYPE, "");
  return 1;
}

static void take(char *line)
{
  typed = line;
  is_done = true;
  library.remove();
}

/* read(prompt): returns the next line, or nil at the end of the input or after an interrupt. */
static int read_line(lua_State *L)
{
  struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
  typed = nullptr;
  is_done = false;
  wait_for_foreground();
  library.install(luaL_checkstring(L, 1), take);
  if (signals.is_loaded) {
    signals.reset_screen_size(); /* the window may have been resized since the last prompt */
    catch_stop();
  }
  while (!is_done && !interrupt_came()) {
    if (poll(&input, 1, POLL_MS) > 0)
      library.read_char();
    else
      handle_signals();
  }
  if (!is_done)
    library.remove();
  if (typed != nullptr && typed[0] != '\0')
    library.add_history(typed);
  lua_pushstring(L, typed);
  free(typed);
  return 1;
}

/* open(names): loads the first of the named libraries that is available, and returns the function
 * `read`. Returns nothing if no library loads. */
static int open_editor(lua_State *L)
{
  luaL_checktype(L, 1, LUA_TTABLE);
  for (lua_Integer i = 1; lua_geti(L, 1, i) == LUA_TSTRING; lua_pop(L, 1), i++)
    if (load(lua_tostring(L, -1))) {
      lua_pushcfunction(L, read_line);
      return 1;
    }
  return 0;
}

int bind_editor(lua_State *L)
{
  static const luaL_Reg functions[] = {{"open", open_editor}, {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}
