#include "node/output.h"

#include "wire/envelope.h"
#include "wire/json_write.h"

int output_write_error(struct node *n, struct slice src, struct slice dest, int64_t in_reply_to,
                       int64_t code, struct slice text)
{
  struct bytes body = {};
  n->out.length = 0;
  const bool has_failed =
    bytes_format(&body, "{\"in_reply_to\":%lld,\"type\":\"error\",\"code\":%lld,\"text\":",
                 (long long)in_reply_to, (long long)code) != 0 ||
    json_write_any_string(&body, text) != 0 || bytes_append_byte(&body, '}') != 0 ||
    envelope_write(&n->out, src, dest, bytes_slice(&body)) != 0;
  bytes_free(&body);
  return has_failed ? -1 : 0;
}

struct slice output_crash_text(const struct node *n, struct slice text)
{
  return node_is_live(n) ? SLICE("the request has failed; see the node's log") : text;
}
