// Finds a renamed optional field without which a cluster still serves.
// A rare field may be absent from one run by chance, so the library's source must agree.
import { execFileSync } from "node:child_process";

const used = new Map(); // by tree

function usedBy(tree) {
  if (!used.has(tree)) {
    const words = ["-rhoE", "(body|reply)\\.[a-z_]+", `${tree}/lua/hearsay`];
    used.set(tree, new Set(execFileSync("grep", words, { encoding: "utf8" }).match(/\w+$/gm)));
  }
  return used.get(tree);
}

export class Fields {
  sent = new Map(); // by tree, a set of names

  sentBy(tree) {
    if (!this.sent.has(tree)) this.sent.set(tree, new Set());
    return this.sent.get(tree);
  }

  record(tree, body) {
    for (const name of Object.keys(body)) this.sentBy(tree).add(name);
  }

  // The fields that the old release sends and uses, and the new one neither sends nor uses.
  dropped(oldTree, newTree) {
    return [...this.sentBy(oldTree)]
      .filter((name) => usedBy(oldTree).has(name))
      .filter((name) => !this.sentBy(newTree).has(name) && !usedBy(newTree).has(name));
  }
}
