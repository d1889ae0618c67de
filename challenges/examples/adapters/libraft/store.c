/* store.c - every request becomes a command in the log, reads too. The node that got the request
 * answers it when it applies that command, so the leader sends no results back. */
#include "adapter.h"

#include <stdlib.h>
#include <string.h>

enum { RETRY_AFTER_MS = 500, ATTEMPTS = 10 };

/* Maelstrom's error codes. */
enum { TIMEOUT = 0, NOT_SUPPORTED = 10, KEY_DOES_NOT_EXIST = 20, PRECONDITION_FAILED = 22 };

static json_t *values;  /* by the JSON text of a key */
static json_t *applied; /* by command; a service that runs for long would expire these */
static json_t *waiting; /* by command: {client, command, attempts, due_ms} */

static json_t *failure(int code)
{
  return json_pack("{ss si}", "type", "error", "code", code);
}

static json_t *execute_at(const char *key, json_t *command)
{
  const char *type = text_at(command, "type");
  json_t *value = json_object_get(values, key);
  if (strcmp(type, "write") == 0) {
    json_object_set(values, key, json_object_get(command, "value"));
    return json_pack("{ss}", "type", "write_ok");
  }
  if (strcmp(type, "read") != 0 && strcmp(type, "cas") != 0)
    return failure(NOT_SUPPORTED);
  if (!value)
    return failure(KEY_DOES_NOT_EXIST);
  if (strcmp(type, "read") == 0)
    return json_pack("{ss sO}", "type", "read_ok", "value", value);
  if (!json_equal(value, json_object_get(command, "from")))
    return failure(PRECONDITION_FAILED);
  json_object_set(values, key, json_object_get(command, "to"));
  return json_pack("{ss}", "type", "cas_ok");
}

static json_t *execute(json_t *command)
{
  char *key = json_dumps(json_object_get(command, "key"), JSON_ENCODE_ANY);
  json_t *reply = key ? execute_at(key, command) : failure(NOT_SUPPORTED);
  free(key);
  return reply;
}

/* Sends a reply if the client waits at this node, and releases the reply. */
static void answer(const char *id, json_t *reply)
{
  json_t *request = json_object_get(waiting, id);
  if (request) {
    json_t *command = json_object_get(request, "command");
    json_object_set(reply, "in_reply_to", json_object_get(command, "msg_id"));
    send_body(text_at(request, "client"), json_incref(reply));
    json_object_del(waiting, id);
  }
  json_decref(reply);
}

/* After a restart the library applies the whole log again. */
static int apply(struct raft_fsm *fsm, const struct raft_buffer *data, void **result)
{
  static unsigned long long count;
  (void)fsm;
  *result = NULL;
  json_t *command = json_loadb(data->base, data->len, 0, NULL);
  require(command != NULL, "decode a command");
  const char *id = text_at(command, "id");
  claim("the command number", ++count, id);
  if (!json_object_get(applied, id) || node.bug == RETRY_TWICE) {
    json_object_set_new(applied, id, json_true());
    answer(id, execute(command));
  }
  json_decref(command);
  return 0;
}

void store_open(struct raft_fsm *fsm)
{
  values = json_object();
  applied = json_object();
  waiting = json_object();
  *fsm = (struct raft_fsm){.version = 1, .apply = apply};
}

static void release(struct raft_apply *request, int status, void *result)
{
  (void)status, (void)result;
  free(request);
}

void store_append(json_t *command)
{
  size_t size = json_dumpb(command, NULL, 0, JSON_COMPACT);
  struct raft_buffer data = {raft_malloc(size), size};
  struct raft_apply *request = malloc(sizeof *request);
  require(data.base && request, "allocate a command");
  json_dumpb(command, data.base, size, JSON_COMPACT);
  if (raft_apply(&node.raft, request, &data, 1, release) != 0) { /* a follower refuses */
    raft_free(data.base);
    free(request);
  }
}

/* An earlier attempt may still commit after the last one, so the error is the indefinite one. */
static void attempt(const char *id, json_t *request)
{
  json_t *command = json_object_get(request, "command");
  json_int_t attempts = (json_int_t)number_at(request, "attempts");
  if (attempts == ATTEMPTS) {
    answer(id, failure(TIMEOUT));
    return;
  }
  json_object_set_new(request, "attempts", json_integer(attempts + 1));
  json_object_set_new(request, "due_ms", json_integer((json_int_t)now_ms() + RETRY_AFTER_MS));
  raft_id leader;
  const char *address;
  raft_leader(&node.raft, &leader, &address);
  if (leader == node.raft.id)
    store_append(command);
  else if (leader != 0)
    send_body(address, json_pack("{ss sO}", "type", "forward", "command", command));
}

void store_serve(const char *client, json_t *body)
{
  /* The id is the same in each retry. */
  json_object_set_new(body, "id", json_sprintf("%s/%llu", client, number_at(body, "msg_id")));
  const char *id = text_at(body, "id");
  json_t *request = json_pack("{ss sO}", "client", client, "command", body);
  json_object_set_new(waiting, id, request);
  if (node.bug == LOCAL_READ && strcmp(text_at(body, "type"), "read") == 0 &&
      raft_state(&node.raft) == RAFT_LEADER)
    answer(id, execute(body));
  else
    attempt(id, request);
}

void store_tick(void)
{
  const char *id;
  json_t *request;
  void *next;
  json_object_foreach_safe(waiting, next, id, request)
  {
    if (number_at(request, "due_ms") <= now_ms())
      attempt(id, request);
  }
}
