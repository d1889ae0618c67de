#include "sim/supervisor/net/hosts.h"

#include "sim/supervisor/tracee/node.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>

#define NODES UINT32_C(0x7f010000)
#define CLIENTS UINT32_C(0x7f020000)

enum { MAX_NODES = 250, MAX_CLIENTS = 1 << 22 };

static char *names[MAX_NODES];
static uint32_t node_count, client_count, own_address;

void hosts_reset(void)
{
  while (node_count > 0)
    free(names[--node_count]);
  client_count = own_address = 0;
}

static uint32_t address_of_node(struct slice name)
{
  for (uint32_t i = 0; i < node_count; i++)
    if (slice_equal(slice_of(names[i]), name))
      return NODES + 1 + i;
  return 0;
}

void hosts_add(struct slice name, bool is_self)
{
  if (address_of_node(name) == 0 && node_count < MAX_NODES) {
    names[node_count] = node_need(strndup(name.data, name.length));
    node_count++;
  }
  if (is_self)
    own_address = address_of_node(name);
}

uint32_t hosts_own_address(void)
{
  return own_address;
}

/* Returns the address of a client, or 0 for any other name. Clients are numbered in order, so all
 * clients with lower numbers exist too. */
static uint32_t address_of_client(struct slice name)
{
  uint32_t number = 0;
  if (name.length < 2 || name.data[0] != 'c')
    return 0;
  for (size_t i = 1; i < name.length; i++) {
    const uint32_t digit = (uint32_t)(name.data[i] - '0');
    number = 10 * number + digit;
    if (digit > 9 || number >= MAX_CLIENTS)
      return 0;
  }
  if (number >= client_count)
    client_count = number + 1;
  return CLIENTS + number;
}

uint32_t hosts_address_of(struct slice name)
{
  const uint32_t ip = address_of_node(name);
  return ip != 0 ? ip : address_of_client(name);
}

const char *hosts_name_of(uint32_t ip)
{
  static char client[16];
  if (hosts_is_client(ip)) {
    (void)snprintf(client, sizeof client, "c%u", ip - CLIENTS);
    return client;
  }
  if (hosts_is_loopback(ip))
    ip = own_address;
  return ip > NODES && ip <= NODES + node_count ? names[ip - NODES - 1] : nullptr;
}

bool hosts_is_loopback(uint32_t ip)
{
  return ip >> 16 == INADDR_LOOPBACK >> 16;
}

bool hosts_is_own(uint32_t ip)
{
  return ip == own_address || hosts_is_loopback(ip);
}

bool hosts_is_client(uint32_t ip)
{
  return ip >= CLIENTS && ip < CLIENTS + client_count;
}

uint32_t hosts_source_for(uint32_t dest)
{
  return hosts_is_loopback(dest) ? INADDR_LOOPBACK : own_address;
}
