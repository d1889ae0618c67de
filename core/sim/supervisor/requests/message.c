#include "sim/supervisor/requests/message.h"

#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/syscall.h>

/* --- control messages --------------------------------------------------- */

int message_read_control(const struct thread *t, struct region from, struct control *c)
{
  c->length = 0;
  if (from.size > CONTROL_BYTES)
    return -ENOBUFS;
  if (from.size > 0 && tracee_peek(t, from.at, c->bytes, (size_t)from.size) != 0)
    return -EFAULT;
  c->length = (size_t)from.size;
  return 0;
}

int message_next_control(struct control *c, size_t *offset, struct control_item *item)
{
  struct cmsghdr head;
  if (*offset + sizeof head > c->length)
    return 0;
  memcpy(&head, c->bytes + *offset, sizeof head);
  if (head.cmsg_len < sizeof head || head.cmsg_len > c->length - *offset)
    return -EINVAL;
  *item = (struct control_item){head.cmsg_level, head.cmsg_type, c->bytes + *offset + sizeof head,
                                head.cmsg_len - sizeof head};
  *offset += CMSG_SPACE(item->size);
  return 1;
}

void message_add_control(struct control *c, int level, int type, const void *data, size_t size)
{
  const struct cmsghdr head = {.cmsg_len = CMSG_LEN(size), .cmsg_level = level, .cmsg_type = type};
  memset(c->bytes + c->length, 0, CMSG_SPACE(size));
  memcpy(c->bytes + c->length, &head, sizeof head);
  memcpy(c->bytes + c->length + sizeof head, data, size);
  c->length += CMSG_SPACE(size);
}

/* Cuts control messages as Linux does. Returns whether any data is lost. */
static int cut(struct control *c, size_t room)
{
  struct control_item item;
  for (size_t start = 0, end = 0; message_next_control(c, &end, &item) == 1; start = end) {
    const size_t rest = room > start ? room - start : 0;
    if (rest >= CMSG_LEN(item.size))
      continue;
    memcpy(c->bytes + start + offsetof(struct cmsghdr, cmsg_len), &rest, sizeof rest);
    c->length = rest < sizeof(struct cmsghdr) ? start : room;
    return 1;
  }
  return 0;
}

int message_write_control(const struct thread *t, const struct transfer *x, struct control *c,
                          int flags)
{
  const size_t room = x->control.at != 0 ? (size_t)x->control.size : 0;
  if (x->flags_at == 0)
    return 0;
  if (cut(c, room))
    flags |= MSG_CTRUNC;
  const size_t length = c->length < room ? c->length : room;
  if (tracee_poke(t, x->control.at, c->bytes, length) != 0 ||
      tracee_poke(t, x->control.size_at, &length, sizeof length) != 0)
    return -EFAULT;
  return tracee_poke(t, x->flags_at, &flags, sizeof flags);
}

/* --- redirecting -------------------------------------------------------- */

/* The layout of a redirected call's arguments in the shared pages. */
struct lent {
  struct msghdr header;
  struct iovec part;
  struct sockaddr_storage address;
  char control[CONTROL_BYTES];
};

static void *lend(size_t offset, const void *data, size_t size)
{
  return size > 0 ? (void *)shared_pages_lend_at(offset, data, size) : nullptr;
}

static struct transfer redirect(const struct transfer *x, long number, struct msghdr *m)
{
  struct transfer changed = *x;
  m->msg_iovlen = (size_t)x->buffers.count;
  m->msg_iov = (void *)x->buffers.list_at;
  if (m->msg_iov == nullptr)
    m->msg_iov = lend(offsetof(struct lent, part), x->buffers.parts, sizeof(struct iovec));
  changed.number = number;
  changed.args[1] = (long)lend(offsetof(struct lent, header), m, sizeof *m);
  changed.args[2] = x->flags;
  return changed;
}

struct transfer message_redirect_send(const struct transfer *x, struct slice address,
                                      struct slice control)
{
  struct msghdr m = {.msg_name = lend(offsetof(struct lent, address), address.data, address.length),
                     .msg_namelen = (socklen_t)address.length,
                     .msg_control =
                       lend(offsetof(struct lent, control), control.data, control.length),
                     .msg_controllen = control.length};
  return redirect(x, SYS_sendmsg, &m);
}

struct transfer message_redirect_receive(const struct transfer *x)
{
  static const struct sockaddr_storage empty;
  struct msghdr m = {.msg_name = lend(offsetof(struct lent, address), &empty, sizeof empty),
                     .msg_namelen = sizeof empty,
                     .msg_control = (void *)x->control.at,
                     .msg_controllen = (size_t)x->control.size};
  return redirect(x, SYS_recvmsg, &m);
}

struct slice message_end_receive(const struct thread *t, const struct transfer *x,
                                 struct region *control)
{
  const struct lent *lent = (const void *)(shared_pages_address() + PROCESSOR_LENT_AT);
  const struct msghdr *m = &lent->header;
  *control = (struct region){.at = x->control.at, .size = (int)m->msg_controllen};
  if (x->flags_at != 0) {
    (void)tracee_poke(t, x->control.size_at, &m->msg_controllen, sizeof m->msg_controllen);
    (void)tracee_poke(t, x->flags_at, &m->msg_flags, sizeof m->msg_flags);
  }
  return (struct slice){(const char *)&lent->address, m->msg_namelen};
}
