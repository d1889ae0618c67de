/* signatures.h - the functions of the reference that take a limited number of arguments.
 * `make docs` writes signatures.c from the doc comments: see scripts/docs/signatures.lua. */
#ifndef HEARSAY_SIM_BIND_SIGNATURES_H
#define HEARSAY_SIM_BIND_SIGNATURES_H

struct signature {
  const char *name;  /* as the reference shows it, such as "lamport:tick"; NULL ends a list */
  int count;         /* the number of its parameters, without `self` */
  const char *field; /* in Lua, the name after the keyword `function`; in C, the table's key */
  const char *type;  /* for a method in C, the name of its userdata type; otherwise NULL */
};

struct module_signatures {
  const char *name; /* as `require` takes it; NULL ends the list */
  const char *file; /* the path of its Lua source below the root; NULL for a module in C */
  const struct signature *functions;
};

extern const struct module_signatures signatures[];

#endif
