#include "node/declaration.h"

#include "base/hash.h"
#include "wire/json_write.h"

#include <inttypes.h>

static int write_value(struct bytes *to, enum field_type type, const struct field_value *value)
{
  if (type == FIELD_TEXT)
    return json_write_any_string(to, value->text);
  if (type == FIELD_INTEGER)
    return json_write_int(to, value->number);
  if (type == FIELD_FLAG)
    return bytes_append_slice(to, value->number != 0 ? SLICE("true") : SLICE("false"));
  return bytes_append_slice(to, value->text);
}

/* Appends the fields as a JSON object, and hashes the key fields. Returns 0, or -1 on out of
 * memory. */
static int write_fields(struct bytes *to, const struct declaration *d, uint64_t *hash)
{
  const char *comma = "";
  if (bytes_append_byte(to, '{') != 0)
    return -1;
  for (size_t i = 0; d->kind->fields[i].name != nullptr; i++) {
    const struct declaration_field *field = &d->kind->fields[i];
    const size_t start = to->length;
    if (!d->fields[i].is_given)
      continue;
    if (bytes_format(to, "%s\"%s\":", comma, field->name) != 0 ||
        write_value(to, field->type, &d->fields[i]) != 0)
      return -1;
    if (field->role & FIELD_KEY)
      *hash = hash_bytes(to->data + start, to->length - start, *hash);
    comma = ",";
  }
  return bytes_append_byte(to, '}');
}

int declaration_write(const struct declaration *d, struct statement *s, struct bytes *room)
{
  uint64_t hash = 0;
  if (write_fields(room, d, &hash) != 0)
    return -1;
  const size_t split = room->length;
  if (bytes_format(room, "%s:%" PRIx64, d->kind->name, hash) != 0)
    return -1;
  *s = (struct statement){.kind = d->kind->use & AS_STATE ? STATEMENT_STATE : STATEMENT_FACT,
                          .subject = {room->data + split, room->length - split},
                          .value = {room->data, split},
                          .file = SLICE("")};
  return 0;
}

static struct slice name_of_kind(const struct statement *s)
{
  return (struct slice){s->subject.data, slice_find(s->subject, SLICE(":"))};
}

const struct declaration_kind *declaration_kind_of(const struct statement *s)
{
  const bool is_declaration = s->kind == STATEMENT_FACT || s->kind == STATEMENT_STATE;
  return is_declaration ? declaration_kind_named(name_of_kind(s)) : nullptr;
}

bool declaration_is_of(const struct statement *s, const struct declaration_kind *kind)
{
  return slice_equal(name_of_kind(s), slice_of(kind->name));
}

bool declaration_from_has(struct declaration *d, const struct statement *s)
{
  const struct declaration_kind *kind = declaration_kind_named(s->subject);
  if (kind == &declaration_kinds[DECLARE_DISK])
    *d = *DECLARATION(DECLARE_DISK, field_number(statement_holds(s)));
  else if (kind == &declaration_kinds[DECLARE_TOPOLOGY])
    *d = *DECLARATION(DECLARE_TOPOLOGY, field_text(s->value));
  else
    return false;
  return true;
}
