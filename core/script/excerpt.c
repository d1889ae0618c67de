#include "script/excerpt.h"

#include "base/bundle.h"
#include "script/frames.h"
#include "wire/utf8.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_LINE_BYTES = 120, MAX_LEVELS = 20 };

static const char BLOCKS[] =
  "Check the lines above too. A block begins with then or do, not { or :";

/* Advice for habits from other languages. We use the first row whose `error` occurs in the error
 * message and whose `line` occurs in the source line. */
static const struct {
  const char *error, *line, *advice;
} habits[] = {
  {"near '!'", "!=", "Lua writes != as ~="},
  {"near '!'", "", "Lua writes ! as not"},
  {"near '&'", "&&", "Lua writes && as and"},
  {"near '|'", "||", "Lua writes || as or"},
  {"near '+'", "++", "Lua has no ++, so write n = n + 1"},
  {"near '+'", "+=", "Lua has no +=, so write n = n + 1"},
  {"near '-'", "-=", "Lua has no -=, so write n = n - 1"},
  {" near ", ":=", "Lua declares a variable with local x = 1"},
  {"near '//'", "", "A comment begins with --"},
  {"near '#'", "# ", "A comment begins with --"},
  {" near ", "elif ", "Lua writes elif as elseif"},
  {"'then' expected near '{'", "", "Lua writes if x then .. end"},
  {"'then' expected near ':'", "", "Lua writes if x then .. end"},
  {"'do' expected near '{'", "", "Lua puts a loop's body between do and end"},
  {"'do' expected near ':'", "", "Lua puts a loop's body between do and end"},
  {"syntax error near", " continue ", "Lua has no continue, so use if or goto"},
  {"near '['", "", "Lua writes a list as { 1, 2 }"},
  {"near ':'", "\":", "Lua writes a table as { key = value }"},
  {"'then' expected near '='", "", "Lua compares with =="},
  /* Lua reads `if x {` and `if x:` as the start of a call, and fails only on a later line. */
  {"'then' expected", "", BLOCKS},
  {"'do' expected", "", BLOCKS},
  {"function arguments expected", "", BLOCKS},
  {"<name> expected near 'return'", "", BLOCKS},
  {"<name> expected near 'local'", "", BLOCKS},
  {"<name> expected near 'if'", "", BLOCKS},
  {"unexpected symbol near 'return'", "", BLOCKS},
  {"unexpected symbol near 'local'", "", BLOCKS},
  {"unexpected symbol near 'if'", "", BLOCKS},
  {"attempt to add a", "+", "Lua joins strings with .., as in a .. b"},
  {"concatenate a table", "print", "Give print the table as an argument, or use json.encode"},
  {"global 'None'", "", "Lua writes None as nil"},
  {"global 'True'", "", "Lua writes True as true"},
  {"global 'False'", "", "Lua writes False as false"},
  {"global 'len'", "len(", "The length of a list or a string is #x"},
  {"global 'str'", "str(", "Lua has tostring(x)"},
  {"'append')", "append(", "Add to a list with table.insert(list, value)"},
  {"call a table value", "for ", "Loop with: for key, value in pairs(t), or ipairs for a list"},
};

static const char *advice_for(const char *error, const char *line, bool is_before_init)
{
  for (size_t i = 0; i < sizeof habits / sizeof *habits; i++)
    if (strstr(error, habits[i].error) != nullptr && strstr(line, habits[i].line) != nullptr)
      return habits[i].advice;
  if (is_before_init && strstr(error, "nil") != nullptr &&
      (strstr(line, "node.id") != nullptr || strstr(line, "node.peers") != nullptr))
    return "node.id, node.ids and node.peers are nil until init: use them in node.on_init or a "
           "handler";
  return nullptr;
}

/* Reads the start of line `number` of a file, without its indentation. Returns whether the line has
 * any text. */
static int read_line(const char *path, long number, struct error *line)
{
  const char *extension = strrchr(path, '.');
  FILE *file = extension != nullptr && strcmp(extension, ".lua") == 0 ? bundle_open(path) : nullptr;
  size_t length = 0;
  if (file == nullptr)
    return 0;
  for (int c; number > 0 && length + 1 < sizeof line->text && (c = getc(file)) != EOF;) {
    if (c == '\n')
      number--;
    else if (number == 1 && (length > 0 || c > ' '))
      line->text[length++] = (char)c;
  }
  (void)fclose(file);
  line->text[length] = '\0';
  error_flatten(line);
  return length > 0;
}

/* Returns whether one of the last lines up to line `number` ends with "{" or ":", as the head of a
 * block does in C or Python. */
static bool has_foreign_block(const char *path, long number)
{
  enum { LINES = 20 };
  struct error line;
  for (long at = number; at > 0 && at > number - LINES; at--) {
    if (!read_line(path, at, &line))
      continue;
    size_t length = strlen(line.text);
    while (length > 1 && line.text[length - 1] == ' ')
      length--;
    if (line.text[length - 1] == '{' || line.text[length - 1] == ':')
      return true;
  }
  return false;
}

static void quote(const char *path, long number, const char *error, bool is_before_init,
                  struct error *to)
{
  struct error line;
  if (!read_line(path, number, &line))
    return;
  const char *advice = advice_for(error, line.text, is_before_init), *slash = strrchr(path, '/');
  if (advice == BLOCKS && !has_foreign_block(path, number))
    advice = nullptr;
  const char *end = line.text + strlen(line.text), *stop = line.text;
  while (stop < end && stop < line.text + MAX_LINE_BYTES && utf8_printable(stop, end) > 0)
    stop += utf8_printable(stop, end);
  error_set(to, "\n\t> %s:%ld | %.*s%s%s%s", slash == nullptr ? path : slash + 1, number,
            (int)(stop - line.text), line.text, stop < end ? ".." : "",
            advice == nullptr ? "" : "\n\t> ", advice == nullptr ? "" : advice);
}

int excerpt_find_call(lua_State *L, const char *error, lua_Debug *call)
{
  for (int level = 0; level < MAX_LEVELS && frames_find_script(L, level, call); level++) {
    struct error place;
    error_set(&place, "%s:%d:", call->short_src, call->currentline);
    if (strncmp(error, place.text, strlen(place.text)) == 0)
      return 1;
  }
  return frames_find_script(L, 0, call);
}

void excerpt_of_call(const lua_Debug *call, const char *error, struct error *to)
{
  to->text[0] = '\0';
  quote(call->source + 1, call->currentline, error, false, to);
}

/* Lua gives the place of a syntax error only as text, and shortens a long path there. The whole path
 * comes earlier, in one of these forms:
 *
 *     PATH: ...ne.lua:3: ..                                              from state_load_file
 *     error loading module 'NAME' from file 'PATH':\n\t...rt.lua:3: ..   from require */
void excerpt_of_text(const char *error, struct error *to)
{
  static const char end[] = ".lua:", from[] = "' from file '";
  const char *second = strstr(error, "\n\t"), *start = second == nullptr ? error : second + 2;
  const char *at = strstr(start, end);
  const char *module = strstr(error, from), *module_end = strstr(error, "':\n\t");
  char path[PATH_MAX];
  to->text[0] = '\0';
  if (at == nullptr)
    return;
  if (module != nullptr && module_end != nullptr && module + strlen(from) < module_end) {
    module += strlen(from);
    (void)snprintf(path, sizeof path, "%.*s", (int)(module_end - module), module);
  } else {
    (void)snprintf(path, sizeof path, "%.*s.lua", (int)(at - start), start);
  }
  if (at[strlen(end)] == ' ')
    at = strstr(at + 1, end);
  if (at != nullptr)
    quote(path, strtol(at + strlen(end), nullptr, 10), error, false, to);
}

void excerpt_of_load(lua_State *L, const char *error, struct error *to)
{
  lua_Debug call;
  to->text[0] = '\0';
  /* Besides syntax errors, we quote a line only for these errors. Other errors are Hearsay's own
   * messages, and may be about the command line. */
  const bool is_of_code =
    strstr(error, "attempt to ") != nullptr || strstr(error, "undeclared global") != nullptr ||
    strstr(error, "bad argument") != nullptr || strstr(error, "table index is") != nullptr ||
    strstr(error, "lua/hearsay/") != nullptr;
  if (strstr(error, " near ") != nullptr)
    excerpt_of_text(error, to);
  else if (is_of_code && excerpt_find_call(L, error, &call))
    quote(call.source + 1, call.currentline, error, true, to);
}
