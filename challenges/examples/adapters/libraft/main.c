/* main.c - reads stdin, and calls the library for each message and tick. */
#include "adapter.h"

#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

struct node node = {.has_facts = true};

static struct raft_io io;
static struct raft_fsm fsm;
static raft_io_tick_cb on_tick; /* set once the library runs */
static raft_io_recv_cb on_message;
static unsigned tick_ms;
static raft_time next_tick_ms;

raft_time now_ms(void)
{
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (raft_time)now.tv_sec * 1000 + (raft_time)now.tv_nsec / 1000000;
}

void write_line(int file, json_t *value)
{
  char *text = json_dumps(value, JSON_COMPACT);
  require(text != NULL, "encode JSON");
  size_t size = strlen(text);
  text[size++] = '\n';
  require(write(file, text, size) == (ssize_t)size, "write");
  free(text);
  json_decref(value);
}

void send_body(const char *to, json_t *body)
{
  write_line(STDOUT_FILENO, json_pack("{ss ss so}", "src", node.id, "dest", to, "body", body));
}

void claim(const char *subject, unsigned long long number, const char *value)
{
  if (node.has_facts)
    fprintf(stderr, "hearsay: claim %s %llu = %s\n", subject, number, value);
}

const char *text_at(json_t *object, const char *key)
{
  const char *text = json_string_value(json_object_get(object, key));
  return text ? text : "";
}

unsigned long long number_at(json_t *object, const char *key)
{
  return (unsigned long long)json_integer_value(json_object_get(object, key));
}

/* Returns 0 for a client. */
static raft_id server_of(const char *id)
{
  for (size_t i = 0; i < json_array_size(node.ids); i++)
    if (strcmp(json_string_value(json_array_get(node.ids, i)), id) == 0)
      return i + 1;
  return 0;
}

static int io_init(struct raft_io *self, raft_id id, const char *address)
{
  (void)self, (void)id, (void)address;
  return 0;
}

static int io_start(struct raft_io *self, unsigned ms, raft_io_tick_cb tick, raft_io_recv_cb recv)
{
  (void)self;
  on_tick = tick;
  on_message = recv;
  tick_ms = ms;
  next_tick_ms = now_ms() + ms;
  return 0;
}

static raft_time io_time(struct raft_io *self)
{
  (void)self;
  return now_ms();
}

static int io_random(struct raft_io *self, int min, int max)
{
  (void)self;
  unsigned bits = 0;
  require(getrandom(&bits, sizeof bits, 0) == sizeof bits, "get random bits");
  return min + (int)(bits % (unsigned)(max - min));
}

static void start(const char *client, json_t *init)
{
  json_incref(init);
  node.id = text_at(init, "node_id");
  node.ids = json_object_get(init, "node_ids");
  io = (struct raft_io){
    .version = 1, .init = io_init, .start = io_start, .time = io_time, .random = io_random};
  network_fill(&io);
  disk_open(&io);
  store_open(&fsm);
  require(raft_init(&node.raft, &io, &fsm, server_of(node.id), node.id) == 0, "set up the library");
  raft_set_snapshot_threshold(&node.raft, UINT_MAX);

  struct raft_configuration members;
  raft_configuration_init(&members);
  for (size_t i = 0; i < json_array_size(node.ids); i++) {
    const char *id = json_string_value(json_array_get(node.ids, i));
    require(raft_configuration_add(&members, i + 1, id, RAFT_VOTER) == 0, "add a server");
  }
  int status = raft_bootstrap(&node.raft, &members);
  raft_configuration_close(&members);
  require(status == 0 || status == RAFT_CANTBOOTSTRAP, "bootstrap");
  require(raft_start(&node.raft) == 0, "start the library");
  send_body(client, json_pack("{ss sO}", "type", "init_ok", "in_reply_to",
                              json_object_get(init, "msg_id")));
}

/* The library expects its callbacks after the call that started the work has returned. */
static void complete(void)
{
  while (network_complete() || disk_complete()) {
  }
}

static void handle(const char *line, size_t size)
{
  json_t *message = json_loadb(line, size, 0, NULL);
  require(message != NULL, "decode a message");
  json_t *body = json_object_get(message, "body");
  const char *from = text_at(message, "src"), *type = text_at(body, "type");
  if (strcmp(type, "init") == 0) {
    start(from, body);
  } else if (on_tick) { /* after a restart, other messages may overtake init */
    if (!server_of(from))
      store_serve(from, body);
    else if (strcmp(type, "forward") == 0)
      store_append(json_object_get(body, "command"));
    else
      network_receive(&io, on_message, server_of(from), body);
  }
  json_decref(message);
  complete();
}

/* Handles the whole lines that stdin has. Returns false at its end. */
static bool read_lines(void)
{
  static char buffer[16 << 20];
  static size_t size;
  require(size < sizeof buffer, "hold a line this long");
  ssize_t count = read(STDIN_FILENO, buffer + size, sizeof buffer - size);
  if (count <= 0)
    return false;
  char *line = buffer, *end = buffer + size + count, *stop;
  while ((stop = memchr(line, '\n', (size_t)(end - line)))) {
    handle(line, (size_t)(stop - line));
    line = stop + 1;
  }
  size = (size_t)(end - line);
  memmove(buffer, line, size);
  return true;
}

static void read_argument(const char *word)
{
  static const char *const bugs[] = {[LOCAL_READ] = "bug=local_read",
                                     [LATE_SYNC] = "bug=late_sync",
                                     [RETRY_TWICE] = "bug=retry_twice",
                                     [VOTE_NOT_STORED] = "bug=vote_not_stored"};
  for (enum bug bug = LOCAL_READ; bug <= VOTE_NOT_STORED; bug++) {
    if (strcmp(word, bugs[bug]) == 0) {
      node.bug = bug;
      return;
    }
  }
  require(strcmp(word, "facts=false") == 0, "read an argument: see adapter.h");
  node.has_facts = false;
}

int main(int argc, char **argv)
{
  for (int i = 1; i < argc; i++)
    read_argument(argv[i]);
  fputs("hearsay: has disk = true\n", stderr);
  for (;;) {
    raft_time now = now_ms();
    if (on_tick && now >= next_tick_ms) {
      next_tick_ms = now + tick_ms;
      on_tick(&io);
      disk_tick();
      store_tick();
      complete();
    }
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    if (poll(&input, 1, on_tick ? (int)(next_tick_ms - now) : -1) > 0 && !read_lines())
      return 0;
  }
}
