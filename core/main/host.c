/* The entry point of ./node in a source tree without the simulator. */
#include "bind/bind.h"
#include "main/node_main.h"

int main(int argc, char **argv)
{
  return node_main(argc, argv, bind_modules);
}
