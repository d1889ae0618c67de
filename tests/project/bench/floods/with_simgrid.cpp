// The flood in SimGrid: an actor, a host and a mailbox for each node, and its cheapest model of a
// network, in which each message takes the same time. See node.lua.
#include <simgrid/s4u.hpp>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <iterator>
#include <sstream>
#include <unordered_set>

namespace sg = simgrid::s4u;

struct Message {
  int sender; // -1: a client
  int value;
};

int main(int argc, char **argv)
{
  sg::Engine engine(&argc, argv);
  sg::Engine::set_config("network/model:Constant");
  sg::Engine::set_config("network/latency-factor:0.01");
  sg::Engine::set_config("contexts/stack-size:64");
  std::vector<std::vector<int>> neighbours;
  std::ifstream file(argv[1]);
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    neighbours.emplace_back(std::istream_iterator<int>(words), std::istream_iterator<int>());
  }
  const int count = static_cast<int>(neighbours.size()), values = std::stoi(argv[2]);
  std::vector<sg::Host *> hosts;
  std::vector<sg::Mailbox *> inboxes;
  sg::NetZone *zone = sg::create_empty_zone("all");
  for (int own = 0; own < count; own++) {
    hosts.push_back(zone->create_host(std::to_string(own), 1e9)->seal());
    inboxes.push_back(sg::Mailbox::by_name(std::to_string(own)));
  }
  zone->seal();

  long delivered = 0;
  std::vector<sg::CommPtr> sent; // SimGrid searches a list of all detached ones for each arrival
  const auto send = [&](int to, Message message) {
    sent.push_back(inboxes[to]->put_async(new Message(message), 60));
  };
  for (int own = 0; own < count; own++) {
    const sg::ActorPtr actor = sg::Actor::create("node", hosts[own], [&, own] {
      std::unordered_set<int> seen;
      for (;;) {
        const auto message = inboxes[own]->get_unique<Message>();
        delivered += message->sender >= 0;
        if (seen.insert(message->value).second)
          for (const int other : neighbours[own])
            if (other != message->sender)
              send(other, {own, message->value});
      }
    });
    inboxes[own]->set_receiver(actor); // so a message travels before the node asks for it
    actor->daemonize();
  }
  sg::Actor::create("client", hosts[0], [&] {
    for (int value = 1; value <= values; value++) {
      sg::this_actor::sleep_for(0.1);
      send(value % count, {-1, value});
    }
    sg::this_actor::sleep_for(10);
  });
  engine.run();
  std::cout << delivered << std::endl;
  std::_Exit(0); // nobody has waited for the sends, which their destructors would complain of
}
