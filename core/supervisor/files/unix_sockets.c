#include "supervisor/files/unix_sockets.h"

#include "supervisor/calls/calls.h"
#include "supervisor/files/place.h"
#include "supervisor/files/streams.h"
#include "supervisor/scheduler/descriptors.h"
#include "supervisor/tracee/inject.h"
#include "supervisor/tracee/notes.h"
#include "supervisor/tracee/shared_pages.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#define FOLDERS P_tmpdir "/hearsay-socket-"
#define NAME_AT offsetof(struct sockaddr_un, sun_path)

enum { MAX_BOUND = 1024 };

struct address {
  struct sockaddr_un name;
  char end; /* 0, for a path that fills the name */
  socklen_t length;
};

static struct bound {
  struct address address; /* as the program gave it */
  ino_t inode;            /* of its own file; 0 for an abstract name */
  int handle;
} bound[MAX_BOUND];
static int used;

void unix_reset(void)
{
  while (used > 0)
    (void)close(bound[--used].handle);
}

/* --- what is refused ---------------------------------------------------- */

/* Runtimes make sockets to see what the system has. So only the use of an address is refused. */
long unix_socket(int family)
{
  if (family == AF_UNIX || family == AF_INET || family == AF_INET6)
    return CALL_KERNEL;
  return notes_decline(EAFNOSUPPORT, "family not supported", "called socket for the family %d",
                       family);
}

/* Returns 0 for a Unix socket, or -errno. */
static int check_local(const struct descriptor *d, const char *call)
{
  int family;
  if (getsockopt(d->copy, SOL_SOCKET, SO_DOMAIN, &family, &(socklen_t){sizeof family}) != 0)
    return -errno;
  return family == AF_UNIX ? 0 : notes_refuse(ENETDOWN, "called %s on a network socket", call);
}

/* --- addresses ---------------------------------------------------------- */

static int is_abstract(const struct address *a)
{
  return a->name.sun_path[0] == '\0';
}

static int read_address(const struct thread *t, struct region given, struct address *a)
{
  memset(a, 0, sizeof *a);
  const int size = region_read(t, given, &a->name, NAME_AT, sizeof a->name);
  if (size < 0 || size > (int)sizeof a->name)
    return size < 0 ? size : -EINVAL;
  a->length = (socklen_t)size;
  if (a->name.sun_family != AF_UNIX)
    return -EINVAL;
  if (a->length == NAME_AT && node.is_server) /* Go's library for systemd tries this */
    return notes_decline(EINVAL, "invalid argument", "used a Unix socket without a name");
  if (a->length == NAME_AT)
    return notes_refuse(EINVAL, "called bind or connect on a Unix socket without a name");
  if (!is_abstract(a))
    a->length = (socklen_t)(NAME_AT + strnlen(a->name.sun_path, sizeof a->name.sun_path) + 1);
  return 0;
}

/* The latest socket that was bound to a file of the node, or with 0 to an abstract name. */
static const struct bound *find(const struct address *a, ino_t inode)
{
  for (const struct bound *b = bound + used; b-- > bound;)
    if (b->inode == inode && (inode != 0 || (b->address.length == a->length &&
                                             memcmp(&b->address.name, &a->name, a->length) == 0)))
      return b;
  return NULL;
}

static struct sockaddr_un real_name(const struct bound *b)
{
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  (void)snprintf(name.sun_path, sizeof name.sun_path, "/proc/%d/fd/%d", (int)getpid(), b->handle);
  return name;
}

/* A datagram socket can ask that without leaving a connection behind. */
static int is_open(const struct bound *b)
{
  const struct sockaddr_un name = real_name(b);
  const int asker = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const int is_refused =
    connect(asker, (const struct sockaddr *)&name, sizeof name) != 0 && errno == ECONNREFUSED;
  (void)close(asker);
  return !is_refused;
}

/* Binds a socket to a real file whose name is its place in `bound`. Returns the handle, or -errno. */
static int bind_really(int copy)
{
  char folder[64];
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  uint64_t bits = 0;
  (void)syscall(SYS_getrandom, &bits, sizeof bits, 0); /* mkdtemp would read the clock */
  (void)snprintf(folder, sizeof folder, FOLDERS "%016" PRIx64, bits);
  if (mkdir(folder, 0700) != 0)
    return notes_refuse(errno, "called bind on a Unix socket while " P_tmpdir " is not writable");
  (void)snprintf(name.sun_path, sizeof name.sun_path, "%s/%d", folder, used);
  int handle = bind(copy, (const struct sockaddr *)&name, sizeof name);
  if (handle == 0)
    handle = open(name.sun_path, O_PATH | O_CLOEXEC);
  const int result = handle < 0 ? -errno : handle;
  (void)unlink(name.sun_path);
  (void)rmdir(folder);
  return result;
}

long unix_bind(const struct thread *t, const struct descriptor *d, struct region address)
{
  struct address a;
  struct place p = {.own = NULL};
  int error = check_local(d, "bind");
  if (error == 0)
    error = read_address(t, address, &a);
  if (error == 0 && !is_abstract(&a))
    error = place_resolve(t, AT_FDCWD, a.name.sun_path, AT_SYMLINK_NOFOLLOW, &p);
  if (error != 0)
    return error;
  if (is_abstract(&a) ? find(&a, 0) != NULL && is_open(find(&a, 0)) : p.mode != 0)
    return -EADDRINUSE;
  if (used == MAX_BOUND)
    node_fail(ENDING_ENGINE, "has more than %d Unix sockets with a name", MAX_BOUND);
  const int handle = bind_really(d->copy);
  if (handle < 0)
    return handle;
  error = is_abstract(&a) ? 0 : place_make(t, &p, S_IFSOCK | (0777 & ~t->process->umask));
  bound[used++] = (struct bound){a, p.own != NULL ? p.own->inode : 0, handle};
  return error;
}

/* System libraries ask these services for users, hosts and UUIDs, or log there, and do without. */
static int is_optional(const struct address *a)
{
  static const char *const services[] = {"/run/nscd/", "/run/systemd/", "/run/uuidd/", "/dev/log"};
  for (size_t i = 0; i < COUNT(services); i++)
    if (strstr(a->name.sun_path, services[i]) != NULL)
      return 1;
  return 0;
}

/* Finds the socket at an address. Returns 0, or -errno. */
static int look_up(const struct thread *t, const struct address *a, const struct bound **b)
{
  struct place p;
  if (is_abstract(a)) {
    *b = find(a, 0);
    return *b != NULL ? 0 : -ECONNREFUSED;
  }
  const int error = place_resolve(t, AT_FDCWD, a->name.sun_path, 0, &p);
  if (error == 0 && p.own != NULL) {
    *b = find(a, p.own->inode);
    return *b != NULL ? 0 : -ECONNREFUSED;
  }
  if (is_optional(a))
    return -ENOENT;
  return notes_refuse(error != 0 || p.mode == 0 ? ENOENT : ENETDOWN,
                      "called connect for the socket %.108s, outside this node", a->name.sun_path);
}

long unix_connect(struct thread *t, const struct descriptor *d, struct region address)
{
  struct address a;
  const struct bound *b = NULL;
  int error = check_local(d, "connect");
  if (error == 0)
    error = read_address(t, address, &a);
  if (error == 0)
    error = look_up(t, &a, &b);
  if (b == NULL)
    return error;
  const struct sockaddr_un name = real_name(b);
  const long args[6] = {d->fd, shared_pages_lend_at(0, &name, sizeof name), sizeof name};
  const long result = streams_try(t, d->copy, SYS_connect, args);
  node.must_poll = 1;
  if (result != -EAGAIN || !streams_may_wait(d->copy, 0))
    return result;
  descriptors_await_change(t); /* its backlog is full */
  return streams_wait(t, d->copy, SO_SNDTIMEO);
}

long unix_listen(const struct descriptor *d)
{
  const int error = check_local(d, "listen");
  return error != 0 ? error : CALL_KERNEL;
}

long unix_accept(struct thread *t, const struct descriptor *d)
{
  int listens = 0;
  (void)getsockopt(d->copy, SOL_SOCKET, SO_ACCEPTCONN, &listens, &(socklen_t){sizeof listens});
  if (!listens || descriptors_ready(t) > 0 || !streams_may_wait(d->copy, 0))
    return CALL_KERNEL;
  return streams_wait(t, d->copy, SO_RCVTIMEO);
}

long unix_name(const struct thread *t, const struct descriptor *d, int of_peer,
               struct region address)
{
  struct sockaddr_un real = {0};
  socklen_t room = sizeof real - 1;
  if (syscall(of_peer ? SYS_getpeername : SYS_getsockname, d->copy, &real, &room) != 0 ||
      real.sun_family != AF_UNIX || strncmp(real.sun_path, FOLDERS, strlen(FOLDERS)) != 0)
    return CALL_KERNEL;
  const struct address *a =
    &bound[strtoul(strrchr(real.sun_path, '/') + 1, NULL, 10) % MAX_BOUND].address;
  return region_write_address(t, address, a, a->length);
}

long unix_peer_credentials(const struct thread *t, const struct descriptor *d, struct region value)
{
  struct ucred peer;
  if (getsockopt(d->copy, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}) != 0)
    return -errno;
  peer.pid = node_id_of(peer.pid);
  if (node.is_server)
    peer = (struct ucred){peer.pid, node_user(), node_group()};
  return region_write(t, value, &peer, sizeof peer);
}

long unix_send(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  if (x->address.size != 0)
    return notes_refuse(ENETDOWN, "called sendto with an address");
  return streams_write(t, x, d);
}
