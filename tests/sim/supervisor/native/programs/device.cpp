// Writes bits of std::random_device to stderr, and exits.
#include <iostream>
#include <random>

int main()
{
  std::random_device device;
  std::cerr << device() << ' ' << device() << '\n';
}
