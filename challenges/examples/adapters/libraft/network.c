/* network.c - the library's messages as JSON. Without snapshots and transfers there are four. */
#include "adapter.h"

#include <stdlib.h>
#include <string.h>

struct sent {
  struct raft_io_send *request;
  raft_io_send_cb done;
  struct sent *next;
};

static struct sent *queue, **queue_end = &queue;

static json_t *encode_append(const struct raft_append_entries *m)
{
  static raft_term led_term;
  if (m->term != led_term) { /* only the leader of a term sends its entries */
    led_term = m->term;
    claim("the leader of term", m->term, node.id);
  }
  return json_pack("{ss sI sI sI sI so}", "type", "append_entries", "term", m->term, "prev_index",
                   m->prev_log_index, "prev_term", m->prev_log_term, "commit", m->leader_commit,
                   "entries", entries_encode(m->entries, m->n_entries));
}

static json_t *encode(const struct raft_message *m)
{
  switch (m->type) {
  case RAFT_IO_APPEND_ENTRIES:
    return encode_append(&m->append_entries);
  case RAFT_IO_APPEND_ENTRIES_RESULT:
    return json_pack("{ss sI sI sI}", "type", "append_result", "term",
                     m->append_entries_result.term, "rejected", m->append_entries_result.rejected,
                     "last_index", m->append_entries_result.last_log_index);
  case RAFT_IO_REQUEST_VOTE:
    return json_pack("{ss sI sI sI}", "type", "request_vote", "term", m->request_vote.term,
                     "last_index", m->request_vote.last_log_index, "last_term",
                     m->request_vote.last_log_term);
  case RAFT_IO_REQUEST_VOTE_RESULT:
    return json_pack("{ss sI sb}", "type", "vote_result", "term", m->request_vote_result.term,
                     "granted", m->request_vote_result.vote_granted);
  default:
    return NULL;
  }
}

static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb done)
{
  (void)io;
  send_body(message->server_address, encode(message));
  struct sent *sent = malloc(sizeof *sent);
  require(sent != NULL, "allocate a message");
  *sent = (struct sent){.request = request, .done = done};
  *queue_end = sent;
  queue_end = &sent->next;
  return 0;
}

void network_fill(struct raft_io *io)
{
  io->send = io_send;
}

bool network_complete(void)
{
  struct sent *sent = queue;
  if (!sent)
    return false;
  queue = sent->next;
  if (!queue)
    queue_end = &queue;
  if (sent->done)
    sent->done(sent->request, 0);
  free(sent);
  return true;
}

void network_receive(struct raft_io *io, raft_io_recv_cb receive, raft_id from, json_t *body)
{
  const char *type = text_at(body, "type");
  raft_term term = number_at(body, "term");
  raft_index last_index = number_at(body, "last_index");
  struct raft_message m = {.server_id = from,
                           .server_address = json_string_value(json_array_get(node.ids, from - 1))};
  if (strcmp(type, "append_entries") == 0) {
    json_t *entries = json_object_get(body, "entries");
    m.type = RAFT_IO_APPEND_ENTRIES;
    m.append_entries =
      (struct raft_append_entries){.term = term,
                                   .prev_log_index = number_at(body, "prev_index"),
                                   .prev_log_term = number_at(body, "prev_term"),
                                   .leader_commit = number_at(body, "commit"),
                                   .entries = entries_decode(entries),
                                   .n_entries = (unsigned)json_array_size(entries)};
  } else if (strcmp(type, "append_result") == 0) {
    m.type = RAFT_IO_APPEND_ENTRIES_RESULT;
    m.append_entries_result = (struct raft_append_entries_result){
      .term = term, .rejected = number_at(body, "rejected"), .last_log_index = last_index};
  } else if (strcmp(type, "request_vote") == 0) {
    m.type = RAFT_IO_REQUEST_VOTE;
    m.request_vote = (struct raft_request_vote){.term = term,
                                                .candidate_id = from,
                                                .last_log_index = last_index,
                                                .last_log_term = number_at(body, "last_term")};
  } else {
    m.type = RAFT_IO_REQUEST_VOTE_RESULT;
    m.request_vote_result = (struct raft_request_vote_result){
      .term = term,
      .vote_granted = json_is_true(json_object_get(body, "granted")),
      .pre_vote = raft_tribool_false};
  }
  receive(io, &m);
}
