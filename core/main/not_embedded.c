/* An empty bundle, for ./live in a clone. The installed executable is linked with the real bundle
 * instead. */
#include "main/embedded.h"

const struct bundle_file embedded_files[] = {{}};
