/* Replacements for dlopen and dlerror in the statically linked executable (the linker's --wrap).
 * The real dlopen would load the machine's C library, which may be a different version, and a
 * loaded module would not find Lua's symbols. */
#include <stddef.h>

#pragma GCC diagnostic ignored "-Wmissing-prototypes" /* only the linker knows the wrappers */

void *__wrap_dlopen(const char *path, int flags)
{
  (void)path;
  (void)flags;
  return nullptr;
}

const char *__wrap_dlerror(void)
{
  return "this hearsay is linked statically and loads no C modules; the .deb and make install give "
         "one that does";
}
