/* hearsay.edn: reads EDN, the notation of Clojure, into the values of script/value.h.
 *
 * Keywords, symbols and characters become strings, and lists and sets become arrays. A set is
 * sorted, so that equal sets become equal arrays. A key that is not a string becomes its JSON text.
 * A tag such as #jepsen.history.Op is dropped.
 *
 * In the :value of operations, :a, "a", \a and a must stay apart. The first of them that a text uses
 * becomes "a", and the others keep their spelling. Keys of maps all become "a", since Maelstrom turns
 * the strings of JSON objects into keywords.
 *
 * The reader descends recursively, and builds the values on Lua's stack. It owns no memory, so any
 * function here may raise. It relies on the NUL that ends each Lua string, and refuses a text with
 * any other NUL. */
#include "sim/bind/modules.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum {
  MAX_DEPTH = 100,
  MAX_KEY_DEPTH = 8,     /* the JSON text of a key doubles the backslashes of the keys inside it */
  MAX_PLAIN_DIGITS = 18, /* an integer with this many digits always fits into 64 bits */
  OPERATION_FIELDS = 8,  /* a top-level map begins with room for the fields of an operation */
  BATCH = 32,            /* a list of up to this many items gets a table of exactly its size */
  SLOTS = BATCH + 8      /* the slots of Lua's stack that one level of nesting needs */
};

enum argument { TEXT = 1, TAKE, REFUSE, SETS, KINDS };

struct reader {
  lua_State *L;
  const char *text;
  const char *at;      /* the next byte to read */
  const char *counted; /* the position up to which lines have been counted */
  lua_Integer line;    /* the line number at `counted` */
  int key_depth;       /* how many keys of maps enclose `at` */
  bool is_in_value;    /* whether `at` is in the :value of a top-level map */
};

/* An item of a set, while the set is being sorted. */
struct item {
  lua_Integer place; /* its index in the unsorted list */
  lua_Integer number;
  const char *text; /* its JSON text, or NULL if it is the integer `number` */
};

static lua_Integer line_at(struct reader *r, const char *at)
{
  if (at < r->counted) {
    r->counted = r->text;
    r->line = 1;
  }
  const char *newline;
  while ((newline = memchr(r->counted, '\n', (size_t)(at - r->counted))) != nullptr) {
    r->counted = newline + 1;
    r->line++;
  }
  r->counted = at;
  return r->line;
}

/* Reports an error in the line where `word` begins. `word` is the input to quote, and may be empty.
 * The cause has the format of lua_pushfstring. Always raises. */
static void refuse(struct reader *r, struct slice word, const char *cause, ...)
{
  va_list arguments;
  lua_pushvalue(r->L, REFUSE);
  lua_pushinteger(r->L, line_at(r, word.data));
  lua_pushlstring(r->L, word.data, word.length);
  va_start(arguments, cause);
  lua_pushvfstring(r->L, cause, arguments);
  va_end(arguments);
  lua_call(r->L, 3, 0);
  luaL_error(r->L, "expected `refuse` to raise");
}

static struct slice between(const char *from, const char *to)
{
  return (struct slice){from, (size_t)(to - from)};
}

/* An empty word, for an error that quotes no input. */
static struct slice place(const char *at)
{
  return between(at, at);
}

/* EDN counts a comma as a space. */
static bool is_space(char c)
{
  return c == ' ' || c == ',' || (c >= '\t' && c <= '\r');
}

static bool is_digit(char c)
{
  return c >= '0' && c <= '9';
}

static bool is_ascii(char c)
{
  return (unsigned char)c < 0x80;
}

static bool is_letter(char c)
{
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || !is_ascii(c);
}

static bool is_closing(char c)
{
  return c == ']' || c == ')' || c == '}';
}

static int ends_word(char c)
{
  return c == '\0' || is_space(c) || is_closing(c) || c == ';' || c == '"' || c == '[' ||
         c == '(' || c == '{';
}

static void push_form(struct reader *r, int depth);

/* Skips spaces, comments and the forms after #_. Returns the next byte, or NUL at the end. */
static char peek(struct reader *r, int depth)
{
  for (;;) {
    while (is_space(*r->at))
      r->at++;
    if (*r->at == ';') {
      r->at += strcspn(r->at, "\n");
    } else if (r->at[0] == '#' && r->at[1] == '_') {
      r->at += 2;
      push_form(r, depth + 1);
      lua_pop(r->L, 1);
    } else {
      return *r->at;
    }
  }
}

/* Steps to the next item of the collection that begins at `open`. Returns 0 after its end. */
static bool has_item(struct reader *r, const char *open, int depth)
{
  const char next = peek(r, depth);
  if (next == '\0')
    refuse(r, place(open), "this %c is never closed; is the file cut off?", *open);
  if (!is_closing(next))
    return true;
  const int closing = *open == '[' ? ']' : *open == '(' ? ')' : '}';
  if (next != closing)
    refuse(r, place(r->at), "expected %c for the %c of line %I, got %c", closing, *open,
           (LUAI_UACINT)line_at(r, open), next);
  r->at++;
  return false;
}

/* Pushes a vector, list or set. Its first items wait on the stack until their number is known,
 * since growing a table costs more than reading a short list. */
static void push_list(struct reader *r, int depth)
{
  const char *open = r->at++;
  int waiting = 0, has_more = has_item(r, open, depth);
  for (; has_more && waiting < BATCH; has_more = has_item(r, open, depth)) {
    push_form(r, depth + 1);
    waiting++;
  }
  lua_createtable(r->L, waiting, 0);
  value_mark_array(r->L);
  lua_insert(r->L, -waiting - 1); // list item ..
  for (int i = waiting; i > 0; i--)
    lua_rawseti(r->L, -i - 1, i);
  for (lua_Integer i = waiting + 1; has_more; has_more = has_item(r, open, depth)) {
    push_form(r, depth + 1);
    lua_rawseti(r->L, -2, i++);
  }
}

/* Integers come first, in their order. All other items follow in the order of their texts. */
static int compare_items(const void *first, const void *second)
{
  const struct item *a = first, *b = second;
  if (a->text != nullptr && b->text != nullptr)
    return strcmp(a->text, b->text);
  if (a->text != nullptr || b->text != nullptr)
    return a->text != nullptr ? 1 : -1;
  return (a->number > b->number) - (a->number < b->number);
}

/* Describes an item of the list at the index `list`. The table above that list keeps its text. */
static struct item item_of(struct reader *r, const char *open, int list, lua_Integer at)
{
  struct item item = {.place = at};
  struct error e;
  lua_rawgeti(r->L, list, at);
  if (lua_isinteger(r->L, -1)) {
    item.number = lua_tointeger(r->L, -1);
  } else {
    if (value_push_text(r->L, lua_gettop(r->L), VALUE_SORTED_KEYS, &e) != 0)
      refuse(r, place(open), "an item of this set has no JSON text: %s", e.text);
    item.text = lua_tostring(r->L, -1);
    lua_rawseti(r->L, list + 1, at);
  }
  lua_pop(r->L, 1);
  return item;
}

static void push_set(struct reader *r, int depth)
{
  lua_State *L = r->L;
  const char *open = r->at++;
  push_list(r, depth);
  const int list = lua_gettop(L), count = (int)lua_rawlen(L, list);
  lua_newtable(L);
  struct item *items = state_push_array(L, (size_t)count, sizeof *items);
  for (int i = 0; i < count; i++)
    items[i] = item_of(r, open, list, i + 1);
  qsort(items, (size_t)count, sizeof *items, compare_items);
  lua_createtable(L, count, 0);
  value_mark_array(L);
  for (int i = 0; i < count; i++) {
    lua_rawgeti(L, list, items[i].place);
    lua_rawseti(L, -2, i + 1);
  }
  lua_replace(L, list);
  lua_settop(L, list);
  lua_pushvalue(L, list);
  lua_pushboolean(L, 1);
  lua_rawset(L, SETS);
}

static void push_key(struct reader *r, int depth)
{
  const char *from = r->at;
  if (++r->key_depth > MAX_KEY_DEPTH)
    refuse(r, place(from), "keys are nested more than %d deep", MAX_KEY_DEPTH);
  push_form(r, depth);
  r->key_depth--;
  if (lua_type(r->L, -1) == LUA_TSTRING)
    return;
  struct error e;
  if (value_push_text(r->L, lua_gettop(r->L), VALUE_SORTED_KEYS, &e) != 0)
    refuse(r, place(from), "this key has no JSON text: %s", e.text);
  lua_remove(r->L, -2);
}

static void push_map(struct reader *r, int depth)
{
  const char *open = r->at++;
  lua_createtable(r->L, 0, depth == 1 ? OPERATION_FIELDS : 0);
  while (has_item(r, open, depth)) {
    push_key(r, depth + 1);
    if (!has_item(r, open, depth))
      refuse(r, place(open), "this map has a key without a value");
    if (depth == 1)
      r->is_in_value = strcmp(lua_tostring(r->L, -1), "value") == 0;
    push_form(r, depth + 1);
    lua_rawset(r->L, -3);
  }
}

/* The top of the stack is the name of a string, keyword, character or symbol. Replaces it by its
 * spelling in the text if a value of another kind has had that name. */
static void tell_apart(struct reader *r, struct slice spelling)
{
  if (!r->is_in_value || r->key_depth > 0)
    return;
  const char first = spelling.data[0];
  const lua_Integer kind = first == '"' || first == ':' || first == '\\' ? first : '\'';
  lua_pushvalue(r->L, -1);
  if (lua_rawget(r->L, KINDS) == LUA_TNIL) {
    lua_pushvalue(r->L, -2);
    lua_pushinteger(r->L, kind);
    lua_rawset(r->L, KINDS);
  } else if (lua_tointeger(r->L, -1) != kind) {
    lua_pushfstring(r->L, kind == '"' ? "%c%s\"" : "%c%s", (int)kind, lua_tostring(r->L, -2));
    lua_replace(r->L, -3);
  }
  lua_pop(r->L, 1);
}

/* Pushes the content of a string that JSON does not allow, such as one with a line break. An
 * unknown escape stands for its character. */
static void push_unescaped(lua_State *L, struct slice content)
{
  static const char letters[] = "ntrbf", meanings[] = "\n\t\r\b\f";
  luaL_Buffer buffer;
  luaL_buffinit(L, &buffer);
  for (size_t i = 0; i < content.length; i++) {
    const char *letter = content.data[i] == '\\' ? strchr(letters, content.data[++i]) : nullptr;
    luaL_addchar(&buffer, letter != nullptr ? meanings[letter - letters] : content.data[i]);
  }
  luaL_pushresult(&buffer);
}

static void push_string(struct reader *r)
{
  const char *quote = r->at++;
  while (*r->at != '"') {
    if (*r->at == '\\')
      r->at++;
    if (*r->at == '\0')
      refuse(r, place(quote), "this string is never closed");
    r->at++;
  }
  r->at++;
  struct error e;
  if (value_decode(r->L, between(quote, r->at), 0, &e) != 0)
    push_unescaped(r->L, between(quote + 1, r->at - 1));
  tell_apart(r, between(quote, r->at));
}

/* Steps over a keyword, symbol, number, tag or character, and returns it. */
static struct slice next_word(struct reader *r)
{
  const char *from = r->at++;
  if (*from == '\\') { /* a character, such as \newline or \( */
    if (*r->at != '\0' && is_ascii(*r->at))
      r->at++;
    while (is_letter(*r->at) || is_digit(*r->at))
      r->at++;
  } else {
    while (!ends_word(*r->at))
      r->at++;
  }
  return between(from, r->at);
}

/* Whether the rest of a word, from the index `from` on, is one or more of these digits. */
static bool ends_in_digits(struct slice word, size_t from, const char *digits)
{
  return from < word.length && from + strspn(word.data + from, digits) == word.length;
}

/* Whether a word is a ratio such as 1/3, or the address in a printed Java object. */
static bool is_ratio_or_address(struct slice word)
{
  static const char decimal[] = "0123456789", hexadecimal[] = "0123456789abcdefABCDEF";
  const size_t slash = 1 + strspn(word.data + 1, decimal);
  return (word.data[slash] == '/' && ends_in_digits(word, slash + 1, decimal)) ||
         (strncmp(word.data, "0x", 2) == 0 && ends_in_digits(word, 2, hexadecimal));
}

/* Replaces the zero at the top of the stack. In Clojure, -0 equals 0, and -0.0 equals 0.0. */
static void drop_sign(lua_State *L, struct slice number)
{
  lua_pop(L, 1);
  if (strspn(number.data, "-0") == number.length)
    lua_pushinteger(L, 0);
  else
    lua_pushnumber(L, 0);
}

/* Pushes a word that begins as a number does. Apart from a plus sign and the suffixes N and M,
 * numbers are written as in JSON. Ratios and addresses stay text. */
static void push_number(struct reader *r, struct slice word)
{
  const char *from = word.data + (word.data[0] == '+'), *to = word.data + word.length;
  if (to[-1] == 'N' || to[-1] == 'M')
    to--;
  struct error e;
  if (is_ratio_or_address(word))
    lua_pushlstring(r->L, word.data, word.length);
  else if (value_decode(r->L, between(from, to), VALUE_WIDE, &e) != 0)
    refuse(r, word, " is not a number");
  else if (lua_type(r->L, -1) == LUA_TNUMBER && lua_tonumber(r->L, -1) == 0)
    drop_sign(r->L, between(from, to));
}

/* Pushes the character that a word such as \A, \newline, \u0041 or \o101 stands for. */
static void push_character(lua_State *L, struct slice word)
{
  static const char *const names[][2] = {{"newline", "\n"},   {"return", "\r"},
                                         {"space", " "},      {"tab", "\t"},
                                         {"backspace", "\b"}, {"formfeed", "\f"}};
  const struct slice name = {word.data + 1, word.length - 1};
  for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
    if (slice_equal(name, slice_of(names[i][0]))) {
      lua_pushstring(L, names[i][1]);
      return;
    }
  }
  if (name.data[0] == 'u' && name.length == 5 && ends_in_digits(name, 1, "0123456789abcdefABCDEF"))
    lua_pushfstring(L, "%U", strtol(name.data + 1, nullptr, 16));
  else if (name.data[0] == 'o' && name.length <= 4 && ends_in_digits(name, 1, "01234567"))
    lua_pushfstring(L, "%U", strtol(name.data + 1, nullptr, 8));
  else
    lua_pushlstring(L, name.data, name.length);
}

/* Pushes a keyword, a character or a symbol. */
static void push_name(struct reader *r, struct slice word)
{
  if (word.data[0] == '\\' && word.length > 1)
    push_character(r->L, word);
  else if (word.data[0] == ':' && word.length > 1)
    lua_pushlstring(r->L, word.data + 1, word.length - 1);
  else
    lua_pushlstring(r->L, word.data, word.length);
  tell_apart(r, word);
}

/* Most words of a history are short integers without a sign. Pushes the word and returns 1 if it is
 * such an integer. */
static int push_plain_integer(lua_State *L, struct slice word)
{
  lua_Integer number = 0;
  if (word.length > MAX_PLAIN_DIGITS || (word.data[0] == '0' && word.length > 1))
    return 0;
  for (size_t i = 0; i < word.length; i++) {
    if (!is_digit(word.data[i]))
      return 0;
    number = number * 10 + (word.data[i] - '0');
  }
  lua_pushinteger(L, number);
  return 1;
}

static void push_word(struct reader *r)
{
  const struct slice word = next_word(r);
  const char first = word.data[0];
  if (push_plain_integer(r->L, word))
    return;
  if (is_digit(word.data[first == '+' || first == '-']))
    push_number(r, word);
  else if (slice_equal(word, slice_of("nil")))
    lua_pushlightuserdata(r->L, nullptr);
  else if (slice_equal(word, slice_of("true")) || slice_equal(word, slice_of("false")))
    lua_pushboolean(r->L, first == 't');
  else
    push_name(r, word);
}

static void push_form(struct reader *r, int depth)
{
  if (depth > MAX_DEPTH)
    refuse(r, place(r->at), "values are nested more than %d deep", MAX_DEPTH);
  const char next = peek(r, depth);
  if (next == '{') {
    push_map(r, depth);
  } else if (next == '[' || next == '(') {
    push_list(r, depth);
  } else if (next == '"') {
    push_string(r);
  } else if (next == '\0') {
    refuse(r, place(r->at), "expected a value, got the end of the file");
  } else if (is_closing(next)) {
    refuse(r, place(r->at), "expected a value, got %c", next);
  } else if (next == '#' && r->at[1] == '{') {
    push_set(r, depth);
  } else if (next == '#' && r->at[1] != '#') { /* a tag; ##Inf and ##NaN are words */
    next_word(r);
    push_form(r, depth + 1);
  } else {
    push_word(r);
  }
}

static void take_next(struct reader *r)
{
  const lua_Integer line = line_at(r, r->at);
  lua_pushvalue(r->L, TAKE);
  push_form(r, 1);
  r->is_in_value = false;
  lua_pushinteger(r->L, line);
  lua_call(r->L, 2, 0);
}

/*** Reads each top-level value of a text. If the text begins with a list, it reads that list's
 * items one by one.
 * @tparam string text
 * @tparam function take is called with each value and the number of its line
 * @tparam function refuse is called for invalid EDN, and must raise. It gets the number of the
 *   line, the input that the message should begin with (often empty), and the rest of the message
 * @tparam table sets gets each array that was a set as a key */
static int each(lua_State *L)
{
  size_t length;
  const char *text = luaL_checklstring(L, TEXT, &length);
  luaL_checktype(L, TAKE, LUA_TFUNCTION);
  luaL_checktype(L, REFUSE, LUA_TFUNCTION);
  luaL_checktype(L, SETS, LUA_TTABLE);
  lua_settop(L, SETS);
  lua_newtable(L); /* KINDS */
  luaL_checkstack(L, (MAX_DEPTH + 2) * SLOTS, nullptr);
  struct reader r = {.L = L, .text = text, .at = text, .counted = text, .line = 1};
  if (strlen(text) < length)
    refuse(&r, place(text + strlen(text)), "expected a text, got a NUL byte");
  const char first = peek(&r, 0);
  if (first == '[' || first == '(') {
    const char *open = r.at++;
    while (has_item(&r, open, 0))
      take_next(&r);
  }
  while (peek(&r, 0) != '\0')
    take_next(&r);
  return 0;
}

int bind_edn(lua_State *L)
{
  static const luaL_Reg functions[] = {{"each", each}, {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}
