/* ./sim: the bench. The simulated world is in core/sim, the rest in lua/sim. */
#include "bind/bind.h"
#include "main/program.h"

int main(int argc, char **argv)
{
  return program_run("sim.main", argc, argv, bind_modules);
}
