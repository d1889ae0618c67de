#include "live/servers.h"

#include "base/bytes.h"
#include "base/system.h"
#include "live/unblock.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { CONNECT_US = 4 * 1000 * 1000 };  /* the library's own 2 s do not cover the TLS handshake */
enum { ESCAPED_BYTES = 6 * URL_BYTES }; /* an escape has six bytes */

static const char *after_scheme(const char *url)
{
  const char *end = strchr(url, ':'); /* a later "://" is part of a password */
  return end != nullptr && strncmp(end, "://", strlen("://")) == 0 ? end + strlen("://") : url;
}

/* Returns the part of a URL from its host on, without the scheme and the login. */
static const char *host_of(const char *url)
{
  const char *at = strrchr(after_scheme(url), '@');
  return at != nullptr ? at + 1 : after_scheme(url);
}

/* Returns whether a user would expect encryption from this URL's scheme. */
static bool has_secure_scheme(const char *url)
{
  static const char *const ENDINGS[] = {"tls://", "ssl://", "wss://", "https://", "natss://"};
  const size_t length = (size_t)(after_scheme(url) - url);
  for (size_t i = 0; i < sizeof ENDINGS / sizeof *ENDINGS; i++) {
    const size_t ending = strlen(ENDINGS[i]);
    if (length >= ending && strncasecmp(url + length - ending, ENDINGS[i], ending) == 0)
      return true;
  }
  return false;
}

/* The library ignores a URL's scheme, and by default uses TLS only if the server asks for it. */
int servers_require_tls(const struct servers *servers)
{
  for (int i = 0; i < servers->given_count; i++)
    if (has_secure_scheme(servers->given[i]))
      return 1;
  return servers->authorities != nullptr;
}

static bool is_advertised(const struct servers *servers)
{
  return servers->current >= servers->given_count;
}

static const char *current_url(const struct servers *servers)
{
  return is_advertised(servers) ? servers->advertised[servers->current - servers->given_count]
                                : servers->given[servers->current];
}

/* Returns the login for the current server, which is USER:PASSWORD or a token, or else is empty. If
 * that server's URL has no login, we use the first login among the given URLs. */
static struct slice current_login(const struct servers *servers)
{
  const char *url = current_url(servers);
  for (int i = 0; i < servers->given_count && strchr(url, '@') == nullptr; i++)
    url = servers->given[i];
  const size_t length = (size_t)(host_of(url) - after_scheme(url));
  return (struct slice){after_scheme(url), length > 0 ? length - strlen("@") : 0};
}

/* The library copies a login into its JSON greeting as it is, so we escape it. */
static void escape(struct slice text, char escaped[ESCAPED_BYTES])
{
  for (size_t i = 0; i < text.length; i++) {
    const unsigned char c = (unsigned char)text.data[i];
    escaped += sprintf(escaped, c < ' ' || c == '"' || c == '\\' ? "\\u%04x" : "%c", c);
  }
  *escaped = '\0';
}

/* The library never gets a login inside a URL. Some of its releases would decode it, and would quote
 * the URL in their errors. */
static natsStatus set_login(natsOptions *options, struct slice login)
{
  char user[ESCAPED_BYTES], password[ESCAPED_BYTES] = "";
  const char *colon = memchr(login.data, ':', login.length);
  const size_t user_length = colon != nullptr ? (size_t)(colon - login.data) : login.length;
  escape((struct slice){login.data, user_length}, user);
  if (colon != nullptr)
    escape((struct slice){colon + 1, login.length - user_length - 1}, password);
  const bool has_password = password[0] != '\0';
  const natsStatus s = natsOptions_SetUserInfo(options, has_password ? user : nullptr,
                                               has_password ? password : nullptr);
  if (s != NATS_OK)
    return s;
  return natsOptions_SetToken(options, !has_password && user[0] != '\0' ? user : nullptr);
}

/* Returns whether the server has closed the socket during the TLS handshake. The library reports
 * only OpenSSL's reason, as text, and for a reset connection that reason is "(null)". A server at
 * max_connections first sends its error in plain text, which OpenSSL takes for a wrong version. */
static bool has_hung_up(void)
{
  const char *why = nats_GetLastError(nullptr);
  return why != nullptr && (strstr(why, "unexpected eof") != nullptr ||
                            strstr(why, "handshake error: (null)") != nullptr ||
                            strstr(why, "wrong version number") != nullptr);
}

static natsStatus connect_in_time(natsOptions *options, natsConnection **connection)
{
  const int64_t deadline_us = system_clock_us(CLOCK_MONOTONIC) + CONNECT_US;
  unblock_at(deadline_us, -1);
  const natsStatus s = natsConnection_Connect(connection, options);
  unblock_never();
  if (s != NATS_SSL_ERROR)
    return s;
  if (system_clock_us(CLOCK_MONOTONIC) >= deadline_us)
    return NATS_TIMEOUT;
  return has_hung_up() ? NATS_CONNECTION_CLOSED : s;
}

/* Returns the name or address of a URL's host, without its port. The result may point to `name`. */
static const char *host_name(const char *url, char name[URL_BYTES])
{
  const char *host = host_of(url);
  if (host[0] == '[')
    (void)snprintf(name, URL_BYTES, "%.*s", (int)strcspn(host + 1, "]"), host + 1);
  else
    (void)snprintf(name, URL_BYTES, "%.*s", (int)strcspn(host, ":/ "), host);
  return name[0] != '\0' ? name : "localhost";
}

/* Makes the library require a certificate that names the host of a URL. */
static natsStatus expect_host(natsOptions *options, const char *url)
{
  char name[URL_BYTES];
  return natsOptions_SetExpectedHostname(options, host_name(url, name));
}

natsStatus servers_secure(const struct servers *servers, natsOptions *options)
{
  natsStatus s = servers_require_tls(servers) ? natsOptions_SetSecure(options, true) : NATS_OK;
  if (s == NATS_OK && servers->credentials != nullptr)
    s = natsOptions_SetUserCredentialsFromFiles(options, servers->credentials, nullptr);
  if (s == NATS_OK && servers->authorities != nullptr)
    s = natsOptions_LoadCATrustedCertificates(options, servers->authorities);
  return s;
}

static natsStatus configure(const struct servers *servers, natsOptions *options)
{
  char url[2 * URL_BYTES];
  (void)snprintf(url, sizeof url, "%s://%s", servers_require_tls(servers) ? "tls" : "nats",
                 host_of(current_url(servers)));
  natsStatus s = natsOptions_SetURL(options, url);
  if (s == NATS_OK)
    s = set_login(options, current_login(servers));
  if (s == NATS_OK && servers->certified != nullptr)
    s = expect_host(options, servers->certified);
  return s;
}

natsStatus servers_connect(struct servers *servers, natsOptions *options,
                           natsConnection **connection)
{
  servers->certified = servers_require_tls(servers) ? current_url(servers) : nullptr;
  natsStatus s = configure(servers, options);
  if (s != NATS_OK)
    return s;
  /* With TLS, ignore the servers that this server advertises. Otherwise the library would try them
   * after a failed handshake, although their names come from an untrusted server. */
  (void)natsOptions_SetIgnoreDiscoveredServers(options, servers_require_tls(servers));
  s = connect_in_time(options, connection);
  /* Servers advertise IP addresses, which certificates rarely list. So, like the library, we also
   * accept a certificate for the host of a given URL. */
  for (int i = 0; i < servers->given_count && s == NATS_SSL_ERROR && is_advertised(servers); i++) {
    servers->certified = servers->given[i];
    s = expect_host(options, servers->certified);
    if (s == NATS_OK)
      s = connect_in_time(options, connection);
  }
  return s;
}

natsStatus servers_connect_again(const struct servers *servers, natsOptions *options,
                                 natsConnection **connection)
{
  const natsStatus s = configure(servers, options);
  return s == NATS_OK ? connect_in_time(options, connection) : s;
}

int servers_count(const struct servers *servers)
{
  return servers->given_count + servers->advertised_count;
}

/* Returns whether an address is that of an interface. Loopback has all of 127.0.0.0/8, and Debian
 * gives a host's own name the address 127.0.1.1. */
static bool is_address_of(const struct sockaddr *address, const struct sockaddr *interface)
{
  enum { LOOPBACK_NET = 127 };
  if (interface == nullptr || interface->sa_family != address->sa_family)
    return false;
  if (address->sa_family == AF_INET) {
    struct sockaddr_in a, b;
    memcpy(&a, address, sizeof a);
    memcpy(&b, interface, sizeof b);
    return a.sin_addr.s_addr == b.sin_addr.s_addr || ntohl(a.sin_addr.s_addr) >> 24 == LOOPBACK_NET;
  }
  if (address->sa_family != AF_INET6)
    return false;
  struct sockaddr_in6 a, b;
  memcpy(&a, address, sizeof a);
  memcpy(&b, interface, sizeof b);
  return memcmp(&a.sin6_addr, &b.sin6_addr, sizeof a.sin6_addr) == 0;
}

static bool is_on_this_host(const char *url, const struct ifaddrs *interfaces)
{
  char name[URL_BYTES];
  struct addrinfo *addresses = nullptr;
  if (getaddrinfo(host_name(url, name), nullptr, nullptr, &addresses) != 0)
    return false;
  bool is_found = false;
  for (const struct addrinfo *a = addresses; a != nullptr; a = a->ai_next)
    for (const struct ifaddrs *i = interfaces; i != nullptr; i = i->ifa_next)
      is_found = is_found || is_address_of(a->ai_addr, i->ifa_addr);
  freeaddrinfo(addresses);
  return is_found;
}

void servers_find_own(struct servers *servers)
{
  struct ifaddrs *interfaces = nullptr;
  int count = 0;
  servers->own = -1;
  if (servers->given_count < 2 || getifaddrs(&interfaces) != 0)
    return;
  for (int i = 0; i < servers->given_count; i++)
    if (is_on_this_host(servers->given[i], interfaces))
      servers->own = count++ == 0 ? i : -1; /* among several, none is better than another */
  freeifaddrs(interfaces);
}

void servers_prefer_own(struct servers *servers)
{
  if (servers->own >= 0 && servers->current != servers->own)
    servers->current = (servers->own + servers_count(servers) - 1) % servers_count(servers);
}

void servers_advance(struct servers *servers)
{
  servers->current = (servers->current + 1) % servers_count(servers);
}

static bool is_given(const struct servers *servers, const char *url)
{
  for (int i = 0; i < servers->given_count; i++)
    if (strcmp(host_of(servers->given[i]), host_of(url)) == 0)
      return true;
  return false;
}

void servers_learn(struct servers *servers, natsConnection *connection)
{
  char **urls = nullptr;
  int count = 0;
  if (natsConnection_GetServers(connection, &urls, &count) != NATS_OK)
    return;
  servers_forget(servers);
  servers->advertised = urls;
  for (int i = 0; i < count; i++) {
    if (is_given(servers, urls[i]))
      free(urls[i]);
    else
      urls[servers->advertised_count++] = urls[i];
  }
  if (is_advertised(servers)) /* the library lists the current server first */
    servers->current = servers->given_count % servers_count(servers);
}

void servers_forget(struct servers *servers)
{
  for (int i = 0; i < servers->advertised_count; i++)
    free(servers->advertised[i]);
  free(servers->advertised);
  servers->advertised = nullptr;
  servers->certified = nullptr;
  servers->advertised_count = 0;
}
