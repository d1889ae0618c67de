/* servers.h - the NATS servers that we know, and how to log in to each. */
#ifndef HEARSAY_LIVE_SERVERS_H
#define HEARSAY_LIVE_SERVERS_H

#include <nats/nats.h>

enum { SERVERS_MAX = 64, URL_BYTES = 4096 };

/* The servers that we try in rotation: first those that the user has given, then those that the
 * cluster has advertised. The struct owns only `advertised`. */
struct servers {
  const char *given[SERVERS_MAX]; /* the user's URLs */
  int given_count;
  char **advertised; /* the URLs of the cluster's other servers */
  int advertised_count;
  int current; /* an index into the rotation */
  int own;     /* the index of the given server that runs on this host, or -1 */
  /* the paths of the credentials file and the CA file; each may be NULL */
  const char *credentials, *authorities;
  const char
    *certified; /* the URL whose host the current server's certificate must name, or NULL */
};

int servers_count(const struct servers *servers);

/* Looks for the given server that runs on this host. If the network of another host fails, a node
 * on that server loses nothing. Call it once all servers are given. May wait for DNS. */
void servers_find_own(struct servers *servers);

/* Makes the server on this host the next in the rotation, unless it is the current one. */
void servers_prefer_own(struct servers *servers);

/* Moves on to the next server in the rotation. */
void servers_advance(struct servers *servers);

int servers_require_tls(const struct servers *servers);

/* Adds TLS and the credentials to new options. With TLS this is slow, since it parses all CA
 * certificates. */
natsStatus servers_secure(const struct servers *servers, natsOptions *options);

/* Connects to the current server within a few seconds. Sets its URL, login and host in the options.
 * Call unblock_start and servers_secure first. */
natsStatus servers_connect(struct servers *servers, natsOptions *options,
                           natsConnection **connection);

/* Opens a second connection after servers_connect has succeeded, and requires a certificate for the
 * same host. With TLS, only this connection notes the advertised servers. */
natsStatus servers_connect_again(const struct servers *servers, natsOptions *options,
                                 natsConnection **connection);

/* Replaces the advertised servers with those that the current server has named on a connection,
 * which may be closed. */
void servers_learn(struct servers *servers, natsConnection *connection);

/* Frees the advertised servers. */
void servers_forget(struct servers *servers);

#endif
