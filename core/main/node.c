/* ./node: runs one script as a node on standard input and output. With --lua, it has the
 * modules of the simulator too. */
#include "main/node_main.h"
#include "sim/bind/modules.h"

int main(int argc, char **argv)
{
  return node_main(argc, argv, bind_all_modules);
}
