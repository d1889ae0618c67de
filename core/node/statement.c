#include "node/statement.h"

const char *const statement_names[STATEMENT_KINDS] = {"claim",   "always",  "sometimes", "try",
                                                      "has",     "measure", "fact",      "state",
                                                      "replica", "stored",  "counted"};

#define MARKER STATEMENT_MARKER
#define EQUALS " = "
#define RECORD "\036"
#define SEPARATOR "\037"

static struct slice after(struct slice s, size_t count)
{
  return (struct slice){s.data + count, s.length - count};
}

static int begins_with(struct slice s, struct slice start)
{
  return s.length >= start.length && memcmp(s.data, start.data, start.length) == 0;
}

static struct slice trim(struct slice s)
{
  while (s.length > 0 && (unsigned char)s.data[0] <= ' ')
    s = after(s, 1);
  while (s.length > 0 && (unsigned char)s.data[s.length - 1] <= ' ')
    s.length--;
  return s;
}

bool statement_holds(const struct statement *s)
{
  return !begins_with(s->value, SLICE("false")) && !begins_with(s->value, SLICE("False")) &&
         !slice_equal(s->value, SLICE("0"));
}

/* Reads the file and line from a log prefix that ends like "main.go:12: ". The file must contain a
 * dot, so that a time such as 12:30:59 does not match. */
static void read_place(struct statement *s, struct slice prefix)
{
  enum { MAX_DIGITS = 9 };
  prefix = trim(prefix);
  size_t end = prefix.length - (prefix.length > 0 && prefix.data[prefix.length - 1] == ':');
  size_t digits = end;
  while (digits > 0 && prefix.data[digits - 1] >= '0' && prefix.data[digits - 1] <= '9')
    digits--;
  if (digits == end || end - digits > MAX_DIGITS || digits < 2 || prefix.data[digits - 1] != ':')
    return;
  size_t start = digits - 1;
  while (start > 0 && prefix.data[start - 1] != ' ')
    start--;
  const struct slice file = {prefix.data + start, digits - 1 - start};
  if (slice_find(file, SLICE(".")) == file.length)
    return;
  s->file = file;
  for (; digits < end; digits++)
    s->line = s->line * 10 + (prefix.data[digits] - '0');
}

/* Shortens a number such as "2.0" to "2", since many languages print a whole number in both
 * ways. */
static struct slice without_zero_fraction(struct slice s)
{
  const size_t first = s.length > 0 && s.data[0] == '-';
  size_t dot = first;
  while (dot < s.length && s.data[dot] >= '0' && s.data[dot] <= '9')
    dot++;
  const bool is_whole = dot > first && slice_equal(after(s, dot), SLICE(".0"));
  return is_whole ? (struct slice){s.data, dot} : s;
}

/* Parses "KIND SUBJECT", followed by the separator `equals` and "VALUE". Returns whether the text
 * has that form. */
static int read_parts(struct statement *s, struct slice text, struct slice equals)
{
  const struct slice name = {text.data, slice_find(text, SLICE(" "))};
  int kind = 0;
  while (kind < STATEMENT_KINDS && !slice_equal(name, slice_of(statement_names[kind])))
    kind++;
  const struct slice rest = after(text, name.length);
  const size_t split = slice_find(rest, equals);
  if (kind == STATEMENT_KINDS || split == rest.length)
    return 0;
  *s = (struct statement){.kind = (enum statement_kind)kind,
                          .subject = trim((struct slice){rest.data, split}),
                          .value = trim(after(rest, split + equals.length)),
                          .file = SLICE("")};
  if (kind == STATEMENT_CLAIM)
    s->value = without_zero_fraction(s->value);
  return 1;
}

int statement_read(struct statement *s, struct slice line)
{
  const size_t at = slice_find(line, SLICE(MARKER));
  if (at == line.length || !read_parts(s, after(line, at + strlen(MARKER)), SLICE(EQUALS)))
    return 0;
  read_place(s, (struct slice){line.data, at});
  return s->kind < STATEMENT_FACT;
}

struct diagnostic statement_receive(struct slice line)
{
  struct diagnostic d = {.has_text = true, .text = {line, SLICE("")}};
  if (slice_find(line, SLICE(MARKER)) == line.length)
    return d;
  const size_t text = slice_find(line, SLICE(SEPARATOR MARKER));
  const size_t record = slice_find(line, SLICE(RECORD MARKER));
  if (text < record) {
    d.text[0].length = text;
    d.text[1] = after(line, text + strlen(SEPARATOR));
  } else if (record < text) {
    d.has_statement = read_parts(&d.statement, after(line, record + strlen(RECORD MARKER)),
                                 SLICE(SEPARATOR EQUALS));
    d.has_text = !d.has_statement;
    read_place(&d.statement, (struct slice){line.data, record});
  } else {
    d.has_statement = statement_read(&d.statement, line);
  }
  return d;
}

/* Appends text with spaces in place of control characters. */
static int append_flat(struct bytes *to, struct slice text)
{
  if (bytes_reserve(to, text.length) != 0)
    return -1;
  for (size_t i = 0; i < text.length; i++)
    to->data[to->length++] = (char)((unsigned char)text.data[i] < ' ' ? ' ' : text.data[i]);
  return 0;
}

int statement_write(const struct statement *s, struct bytes *to)
{
  const bool has_failed =
    append_flat(to, s->file) != 0 ||
    bytes_format(to, ":%d: " RECORD MARKER "%s ", s->line, statement_names[s->kind]) != 0 ||
    append_flat(to, s->subject) != 0 || bytes_append_slice(to, SLICE(SEPARATOR EQUALS)) != 0 ||
    append_flat(to, s->value) != 0;
  return has_failed ? -1 : 0;
}

int statement_write_text(struct slice text, struct bytes *to)
{
  for (size_t at; (at = slice_find(text, SLICE(MARKER))) < text.length;) {
    const struct slice rest = after(text, at);
    const struct slice to_end_of_line = {rest.data, slice_find(rest, SLICE("\n"))};
    if (bytes_append(to, text.data, at) != 0 || bytes_append_slice(to, SLICE(SEPARATOR)) != 0 ||
        bytes_append_slice(to, to_end_of_line) != 0)
      return -1;
    text = after(rest, to_end_of_line.length);
  }
  return bytes_append_slice(to, text);
}
