/* ./sim: the bench. The simulated world is in core/sim, the rest in lua/sim. */
#include "main/program.h"
#include "sim/bind/modules.h"

int main(int argc, char **argv)
{
  return program_run("sim.main", argc, argv, bind_all_modules);
}
