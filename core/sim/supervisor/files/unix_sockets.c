#include "sim/supervisor/files/unix_sockets.h"

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/files/handles.h"
#include "sim/supervisor/files/place.h"
#include "sim/supervisor/files/streams.h"
#include "sim/supervisor/requests/message.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#define NAME_AT offsetof(struct sockaddr_un, sun_path)

enum { MAX_BOUND = 1024 };

struct address {
  struct sockaddr_un name;
  char end; /* terminates a path that fills all of sun_path */
  socklen_t length;
};

static struct bound {
  struct address address; /* as the program gave it */
  ino_t inode;            /* of its own file; 0 for an abstract name */
  int handle;
} bound[MAX_BOUND];
static int used;
static bool has_named_client; /* a socket with a name has called connect */

void unix_reset(void)
{
  has_named_client = false;
  while (used > 0)
    (void)close(bound[--used].handle);
}

static int option_of(const struct descriptor *d, int name)
{
  int value = 0;
  (void)getsockopt(d->copy, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
  return value;
}

/* --- what is refused ---------------------------------------------------- */

/* Runtimes create sockets to probe what the system supports. So creating a network socket is
 * allowed, and only the use of an address is refused. */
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
  if (family == AF_UNIX)
    return 0;
  /* Erlang binds a UDP socket to probe the system. Any other use needs a network. */
  int type;
  if (getsockopt(d->copy, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type}) != 0)
    return -errno;
  const bool may_be_probe = type == SOCK_DGRAM && strcmp(call, "bind") == 0;
  (void)notes_refuse(may_be_probe ? ENETDOWN : 0, "called %s on a network socket", call);
  return notes_decline(ENETDOWN, "network is down", "called %s on a network socket", call);
}

/* --- addresses ---------------------------------------------------------- */

static bool is_abstract(const struct address *a)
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
  if (!is_abstract(a))
    a->length = (socklen_t)(NAME_AT + strnlen(a->name.sun_path, sizeof a->name.sun_path) + 1);
  return 0;
}

/* Returns the latest socket that was bound to the node's file `inode`, or to the abstract name `a`
 * if `inode` is 0. Returns NULL if there is none. */
static const struct bound *find(const struct address *a, ino_t inode)
{
  for (const struct bound *b = bound + used; b-- > bound;)
    if (b->inode == inode && (inode != 0 || (b->address.length == a->length &&
                                             memcmp(&b->address.name, &a->name, a->length) == 0)))
      return b;
  return nullptr;
}

static struct sockaddr_un real_name(const struct bound *b)
{
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  (void)snprintf(name.sun_path, sizeof name.sun_path, "/proc/%d/fd/%d", (int)getpid(), b->handle);
  return name;
}

/* Translates an address that the kernel reports back to the address that the program gave. */
static struct slice translate(struct slice real)
{
  struct address a = {};
  memcpy(&a.name, real.data, real.length < sizeof a.name ? real.length : sizeof a.name);
  const char *path = a.name.sun_path;
  if (a.name.sun_family != AF_UNIX || strncmp(path, HANDLES_FOLDERS, strlen(HANDLES_FOLDERS)) != 0)
    return real;
  const struct bound *b = &bound[strtoul(strrchr(path, '/') + 1, nullptr, 10) % MAX_BOUND];
  return (struct slice){(const char *)&b->address, b->address.length};
}

/* Returns whether a bound socket is still open. We probe it with a datagram socket, which leaves no
 * connection behind. */
static bool is_open(const struct bound *b)
{
  const struct sockaddr_un name = real_name(b);
  const int asker = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const bool is_refused =
    connect(asker, (const struct sockaddr *)&name, sizeof name) != 0 && errno == ECONNREFUSED;
  (void)close(asker);
  return !is_refused;
}

long unix_bind(const struct thread *t, const struct descriptor *d, struct region address)
{
  struct address a;
  struct place p = {.own = nullptr};
  int error = check_local(d, "bind");
  if (error == 0)
    error = read_address(t, address, &a);
  if (error == 0 && !is_abstract(&a))
    error = place_resolve(t, AT_FDCWD, a.name.sun_path, AT_SYMLINK_NOFOLLOW, &p);
  if (error != 0)
    return error;
  if (a.length == NAME_AT) /* Linux chooses a name of five digits */
    a.length += 1 + (socklen_t)snprintf(a.name.sun_path + 1, 9, "%05x", used);
  if (is_abstract(&a) ? find(&a, 0) != nullptr && is_open(find(&a, 0)) : p.mode != 0)
    return -EADDRINUSE;
  if (used == MAX_BOUND)
    node_fail(ENDING_ENGINE, "has more than %d Unix sockets with a name", MAX_BOUND);
  const int handle = handles_bind(d->copy, used);
  if (handle < 0)
    return handle;
  error = is_abstract(&a) ? 0 : place_create(t, &p, S_IFSOCK | (0777 & ~t->process->umask));
  bound[used++] = (struct bound){a, p.own != nullptr ? p.own->inode : 0, handle};
  return error;
}

/* Returns whether an address belongs to an optional system service. Libraries use these services to
 * look up users, hosts and UUIDs, or to log, and work without them. */
static bool is_optional(const struct address *a)
{
  static const char *const services[] = {"/run/nscd/", "/run/systemd/", "/run/uuidd/", "/dev/log"};
  for (size_t i = 0; i < COUNT(services); i++)
    if (strstr(a->name.sun_path, services[i]) != nullptr)
      return true;
  return false;
}

/* Finds the socket at an address. Returns 0, or -errno. */
static int look_up(const struct thread *t, const struct address *a, const struct bound **b)
{
  struct place p;
  if (a->length == NAME_AT)
    return -EINVAL;
  if (is_abstract(a)) {
    *b = find(a, 0);
    return *b != nullptr ? 0 : -ECONNREFUSED;
  }
  const int error = place_resolve(t, AT_FDCWD, a->name.sun_path, 0, &p);
  if (error == 0 && p.own != nullptr) {
    *b = find(a, p.own->inode);
    return *b != nullptr ? 0 : -ECONNREFUSED;
  }
  if (is_optional(a) || (node.is_server && (error != 0 || p.mode == 0)))
    return -ENOENT;
  return notes_refuse(error != 0 || p.mode == 0 ? ENOENT : ENETDOWN,
                      "called connect for the socket %.108s, outside this node", a->name.sun_path);
}

static bool has_name(int copy)
{
  struct sockaddr_un name;
  socklen_t length = sizeof name;
  return getsockname(copy, (struct sockaddr *)&name, &length) == 0 && length > NAME_AT;
}

/* Finds the kernel's name for the address of a call. Returns 0, or -errno. */
static int resolve(const struct thread *t, struct region given, struct sockaddr_un *real)
{
  struct address a;
  const struct bound *b = nullptr;
  int error = read_address(t, given, &a);
  if (error == 0)
    error = look_up(t, &a, &b);
  if (b != nullptr)
    *real = real_name(b);
  return error;
}

/* --- connections -------------------------------------------------------- */

long unix_connect(struct thread *t, const struct descriptor *d, struct region address)
{
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  int error = check_local(d, "connect");
  (void)region_read(t, address, &name.sun_family, NAME_AT, NAME_AT);
  if (error == 0 && name.sun_family != AF_UNSPEC) /* AF_UNSPEC disconnects a datagram socket */
    error = resolve(t, address, &name);
  if (error != 0)
    return error;
  has_named_client |= has_name(d->copy);
  const long args[6] = {d->fd, shared_pages_lend_at(0, &name, sizeof name), sizeof name};
  const long result = streams_try(t, d->copy, SYS_connect, args);
  node.must_poll = true;
  if (result != -EAGAIN || !streams_may_wait(d->copy, 0))
    return result;
  descriptors_await_change(t); /* the listener's backlog is full */
  return streams_wait(t, d->copy, SO_SNDTIMEO);
}

long unix_listen(const struct descriptor *d)
{
  const int error = check_local(d, "listen");
  return error != 0 ? error : CALL_KERNEL;
}

long unix_accept(struct thread *t, const struct descriptor *d, struct region peer, int flags)
{
  if (option_of(d, SO_ACCEPTCONN) && descriptors_ready(t) <= 0 && streams_may_wait(d->copy, 0))
    return streams_wait(t, d->copy, SO_RCVTIMEO);
  if (!has_named_client)
    return CALL_KERNEL;
  const long fd = inject_call(t, SYS_accept4, (long[6]){d->fd, 0, 0, flags});
  if (fd >= 0) {
    const struct descriptor accepted = descriptors_find(t, (int)fd, 0);
    (void)unix_name(t, &accepted, 1, peer);
  }
  return fd;
}

long unix_name(const struct thread *t, const struct descriptor *d, int of_peer,
               struct region address)
{
  struct sockaddr_storage real = {};
  socklen_t length = sizeof real;
  if (syscall(of_peer ? SYS_getpeername : SYS_getsockname, d->copy, &real, &length) != 0 ||
      real.ss_family != AF_UNIX)
    return CALL_KERNEL;
  const struct slice name = translate((struct slice){(const char *)&real, length});
  return region_write_address(t, address, name.data, name.length);
}

/* --- credentials -------------------------------------------------------- */

static struct ucred virtual_credentials(struct ucred real)
{
  if (node.is_server)
    return (struct ucred){node_id_of(real.pid), node_user(), node_group()};
  return (struct ucred){node_id_of(real.pid), real.uid, real.gid};
}

static struct ucred real_credentials(struct ucred seen)
{
  const struct process *p = node_process(seen.pid);
  return (struct ucred){p != nullptr ? p->pid : INT_MAX,
                        seen.uid == node_user() ? getuid() : seen.uid,
                        seen.gid == node_group() ? getgid() : seen.gid};
}

/* Applies `convert` to all credentials in the control messages. Returns whether there were any. */
static int convert_credentials(struct control *c, struct ucred (*convert)(struct ucred))
{
  struct control_item item;
  struct ucred ids;
  bool has_any = false;
  for (size_t offset = 0; message_next_control(c, &offset, &item) == 1;)
    if (item.level == SOL_SOCKET && item.type == SCM_CREDENTIALS && item.size == sizeof ids) {
      memcpy(&ids, item.data, sizeof ids);
      ids = convert(ids);
      memcpy(item.data, &ids, sizeof ids);
      has_any = true;
    }
  return has_any;
}

long unix_peer_credentials(const struct thread *t, const struct descriptor *d, struct region value)
{
  struct ucred peer;
  if (getsockopt(d->copy, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}) != 0)
    return -errno;
  peer = virtual_credentials(peer);
  return region_write(t, value, &peer, sizeof peer);
}

/* --- sending and receiving ---------------------------------------------- */

/* Sends a datagram to an address. A blocked send is retried whenever another thread has run, since
 * poll cannot tell when the receiver's queue has room. */
static long send_to_address(struct thread *t, const struct transfer *x, const struct descriptor *d,
                            struct slice control)
{
  struct sockaddr_un name = {};
  const int error = resolve(t, x->address, &name);
  if (error != 0)
    return error;
  const struct transfer real =
    message_redirect_send(x, (struct slice){(const char *)&name, sizeof name}, control);
  const long result = streams_try(t, d->copy, real.number, real.args);
  node.must_poll = true;
  if (result != -EAGAIN || !streams_may_wait(d->copy, x->flags))
    return result;
  descriptors_await_change(t);
  return streams_wait(t, d->copy, SO_SNDTIMEO);
}

/* Only a datagram socket uses the address. On other sockets the kernel ignores or rejects it. */
long unix_send(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  struct control c;
  int error = x->address.size != 0 ? check_local(d, "sendto") : 0;
  if (error == 0)
    error = message_read_control(t, x->control, &c);
  if (error != 0)
    return error;
  const bool has_credentials = convert_credentials(&c, real_credentials);
  const struct slice control = {c.bytes, c.length};
  if (x->address.size != 0 && option_of(d, SO_TYPE) == SOCK_DGRAM)
    return send_to_address(t, x, d, control);
  if (!has_credentials)
    return streams_write(t, x, d);
  const struct transfer real = message_redirect_send(x, SLICE(""), control);
  return transfer_complete(t, &real, streams_write(t, &real, d));
}

long unix_receive(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  const bool may_get_name = x->address.at != 0 && used > 0;
  const bool may_get_ids = x->control.size > 0 && option_of(d, SO_PASSCRED);
  if (t->moved > 0 || (!may_get_name && !may_get_ids))
    return streams_read(t, x, d);
  const struct transfer real = message_redirect_receive(x);
  const long result = transfer_complete(t, &real, streams_read(t, &real, d));
  if (result < 0 && t->moved == 0)
    return result;
  struct region control;
  struct control c;
  const struct slice sender = translate(message_end_receive(t, x, &control));
  if (message_read_control(t, control, &c) == 0 && convert_credentials(&c, virtual_credentials))
    (void)tracee_poke(t, control.at, c.bytes, c.length);
  const int error = region_write_address(t, x->address, sender.data, sender.length);
  return error != 0 ? error : result;
}
