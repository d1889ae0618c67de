#include "sim/recorder/step_text.h"

#include "wire/json_write.h"

static void put(struct step_text *t, const char *text)
{
  t->result |= bytes_append_slice(&t->out, slice_of(text));
}

static void put_key(struct step_text *t, const char *key)
{
  put(t, ",\"");
  put(t, key);
  put(t, "\":");
}

void step_text_open(struct step_text *t, const char *cause)
{
  t->out.length = t->events = 0;
  t->file[0] = '\0';
  put(t, "{\"cause\":\"");
  put(t, cause);
  put(t, "\"");
}

void step_text_event(struct step_text *t, const char *kind, const struct step_place *at)
{
  put(t, t->events++ > 0 ? "},{\"kind\":\"" : ",\"events\":[{\"kind\":\"");
  put(t, kind);
  put(t, "\"");
  step_text_place(t, at);
}

void step_text_number(struct step_text *t, const char *key, int64_t value)
{
  put_key(t, key);
  t->result |= json_write_int(&t->out, value);
}

void step_text_string(struct step_text *t, const char *key, struct slice value)
{
  put_key(t, key);
  t->result |= json_write_any_string(&t->out, value);
}

void step_text_flag(struct step_text *t, const char *key, bool is_set)
{
  if (!is_set)
    return;
  put_key(t, key);
  put(t, "true");
}

void step_text_place(struct step_text *t, const struct step_place *at)
{
  if (at == nullptr || at->line == 0)
    return;
  if (strcmp(t->file, at->file) != 0) {
    step_text_string(t, "file", slice_of(at->file));
    memcpy(t->file, at->file, strlen(at->file) + 1);
  }
  step_text_number(t, "line", at->line);
  step_text_number(t, "call", at->call);
}

void step_text_close(struct step_text *t)
{
  put(t, t->events > 0 ? "}]}\n" : ",\"events\":[]}\n");
}
