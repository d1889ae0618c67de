// lua_text.js - blanks parts of a Lua script, so that a search finds only code. The result has the
// length of the script, so a position in it is also a position in the script.

// While the user types, a comment or a string may still lack its end.
const COMMENT_OR_STRING =
  /(?:--)?\[(=*)\[[^]*?(?:\]\1\]|$)|--.*|"(?:\\z\s*|\\[^]|[^"\\\n])*"?|'(?:\\z\s*|\\[^]|[^'\\\n])*'?/g;

/** Replaces each comment with spaces. @param {string} script */
export const withoutComments = (script) => script.replace(COMMENT_OR_STRING,
  (found) => found.startsWith("--") ? " ".repeat(found.length) : found);

/** Also replaces each string with quotation marks. @param {string} script */
export const onlyCode = (script) => script.replace(COMMENT_OR_STRING,
  (found) => (found.startsWith("--") ? " " : '"').repeat(found.length));
