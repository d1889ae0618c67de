/* No files, for the ./live of a clone. The installed one has them inside it. */
#include "main/embedded.h"

const struct bundle_file embedded_files[] = {{0}};
