/* ./sim: the bench. All of it that is not the simulated world itself is Lua, under lua/sim. */
#include "bind/bind.h"
#include "main/program.h"

int main(int argc, char **argv)
{
  return program_run("sim.main", argc, argv, bind_modules);
}
