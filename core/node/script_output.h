/* script_output.h - what a script in a process writes to standard output with io.write.
 *
 * The C library would flush that text in the middle of the node's messages. So it is taken line by
 * line: a whole message joins the node's output, and any other line goes to its log. A script that
 * never serves is a tool, and its text stays on standard output. */
#ifndef HEARSAY_NODE_SCRIPT_OUTPUT_H
#define HEARSAY_NODE_SCRIPT_OUTPUT_H

#include "node/node.h"
#include "node/platform_posix.h"

/* Call it before the script loads, for one node of a process. Returns 0, or -1 with `e`. */
int script_output_open(struct node *n, struct posix *p, struct error *e);

/* Call it after the script's main part, before the node reads its input. */
void script_output_serve(void);

/* Passes on an unfinished line. Call it before the node is freed; os.exit does so too. */
void script_output_close(void);

#endif
