#include "live/rules.h"

#include "wire/json_read.h"

#define USUAL_INBOX "_INBOX." /* where most clients of NATS expect an answer */
#define OTHER_INBOX "_INBOX:" /* marks the name of a client that expects it somewhere else */

enum { KEPT_BYTES = 1 << 20 }; /* the buffer of rules_wrap shrinks to this after a long request */

static bool begins_with(struct slice s, struct slice start)
{
  return s.length >= start.length && memcmp(s.data, start.data, start.length) == 0;
}

static bool contains(struct slice text, struct slice word)
{
  return slice_find(text, word) < text.length;
}

static struct slice after(struct slice s, size_t count)
{
  return (struct slice){s.data + count, s.length - count};
}

/* --- subjects and clients ----------------------------------------------- */

bool rules_is_subject(struct slice s)
{
  bool is_good = s.length <= SUBJECT_BYTES;
  unsigned char last = '.';
  for (size_t i = 0; i < s.length && is_good; i++) {
    const unsigned char c = (unsigned char)s.data[i];
    is_good = c > ' ' && c != 0x7f && !(c == '.' && last == '.');
    last = c;
  }
  return is_good && last != '.';
}

bool rules_is_private(struct slice subject)
{
  return begins_with(subject, SLICE(PRIVATE_PREFIX));
}

bool rules_is_client(struct slice name)
{
  return begins_with(name, SLICE(USUAL_INBOX)) || begins_with(name, SLICE(OTHER_INBOX));
}

struct slice rules_client_prefix(struct slice inbox)
{
  return begins_with(inbox, SLICE(USUAL_INBOX)) ? SLICE("") : SLICE(OTHER_INBOX);
}

/* Whether a subject is hearsay.CLUSTER.SERVICE, for any cluster. */
static bool is_of_service(lua_State *L, int services, const char *subject)
{
  if (!begins_with(slice_of(subject), SLICE(PUBLIC_PREFIX)))
    return false;
  const char *dot = strchr(subject + strlen(PUBLIC_PREFIX), '.');
  const lua_Integer count = dot == nullptr ? 0 : (lua_Integer)lua_rawlen(L, services);
  bool is_found = false;
  for (lua_Integer i = 1; i <= count && !is_found; i++) {
    is_found =
      lua_rawgeti(L, services, i) == LUA_TSTRING && strcmp(lua_tostring(L, -1), dot + 1) == 0;
    lua_pop(L, 1);
  }
  return is_found;
}

enum inbox_kind rules_find_inbox(lua_State *L, int services, struct slice client,
                                 char subject[static SUBJECT_BYTES + 1])
{
  const struct slice inbox =
    begins_with(client, SLICE(OTHER_INBOX)) ? after(client, strlen(OTHER_INBOX)) : client;
  if (!rules_is_client(client) || !rules_is_subject(inbox))
    return INBOX_MALFORMED;
  memcpy(subject, inbox.data, inbox.length);
  subject[inbox.length] = '\0';
  if (subject[0] == '$' || rules_is_private(inbox) || is_of_service(L, services, subject))
    return INBOX_FORBIDDEN;
  return INBOX_ALLOWED;
}

/* --- bodies ------------------------------------------------------------- */

/* Whether an inbox can be put into a JSON string without escapes. */
static bool is_plain_inbox(struct slice inbox)
{
  for (size_t i = 0; i < inbox.length; i++)
    if (inbox.data[i] <= ' ' || inbox.data[i] > '~' || inbox.data[i] == '"' ||
        inbox.data[i] == '\\')
      return false;
  return true;
}

/* Reads a body. Returns whether it has a type that is not the host's, and neither a msg_id nor
 * an in_reply_to. */
static bool is_plain_request(struct json_reader *r)
{
  struct slice key, type;
  bool has_type = false;
  int more = -1;
  if (json_peek(r) != JSON_OBJECT || json_enter(r) != 0)
    return false;
  while ((more = json_next_key(r, &key)) == 1) {
    if (slice_equal(key, SLICE("type"))) {
      if (json_peek(r) != JSON_STRING || json_read_string(r, &type) != 0 ||
          begins_with(type, SLICE("live_")))
        return false;
      has_type = true;
    } else if (slice_equal(key, SLICE("msg_id")) || slice_equal(key, SLICE("in_reply_to")) ||
               json_skip(r) != 0) {
      return false;
    }
  }
  return more == 0 && has_type;
}

bool rules_wrap(struct slice body, struct slice inbox, struct slice id, struct slice *line)
{
  static thread_local struct bytes wrapped;
  struct bytes scratch = {};
  struct json_reader r;
  json_reader_init(&r, body, JSON_MAX_DEPTH - 1, &scratch);
  bool is_plain = is_plain_inbox(inbox) && is_plain_request(&r);
  const size_t end = json_position(&r);
  is_plain = is_plain && json_end(&r) == 0;
  bytes_free(&scratch);
  if (!is_plain)
    return false;
  const struct slice parts[] = {SLICE("{\"src\":\""),
                                rules_client_prefix(inbox),
                                inbox,
                                SLICE("\",\"dest\":\""),
                                id,
                                SLICE("\",\"body\":"),
                                {body.data, end - 1},
                                SLICE(",\"msg_id\":1}}")};
  wrapped.length = 0;
  bytes_trim(&wrapped, KEPT_BYTES);
  for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
    if (bytes_append_slice(&wrapped, parts[i]) != 0)
      return false;
  *line = bytes_slice(&wrapped);
  return true;
}

bool rules_may_be_for_host(struct slice body)
{
  return contains(body, SLICE("\"live_"));
}

bool rules_is_other_traffic(struct slice body)
{
  return !contains(body, SLICE("\"type\":\"raft_")) && !contains(body, SLICE("\"type\":\"error\""));
}
