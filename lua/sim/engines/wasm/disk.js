// disk.js - the folders and files of one node, in memory. They survive a restart of the program.
// Operations fail as they do on Linux.
//
// A node starts in /, which has only /tmp, /var/tmp and /var/log. There are no symbolic links or
// permissions, and a file holds at most 1 GiB.
"use strict";
const { Unsynced } = require("./unsynced.js");

/** The error numbers of WASI. */
const ERRORS = {
  AGAIN: 6, BADF: 8, BUSY: 10, EXIST: 20, FBIG: 22, INVAL: 28, IO: 29, ISDIR: 31, NAMETOOLONG: 37,
  NOENT: 44, NOSPC: 51, NOSYS: 52, NOTDIR: 54, NOTEMPTY: 55, NOTSUP: 58, PERM: 63, SPIPE: 70,
};

const LONGEST_NAME = 255, LARGEST_FILE = 1 << 30; // bytes
const PAGE = 4096, LONGEST_WHOLE_APPEND = 16 * PAGE; // a power failure may tear a longer write

// A program may log to its author's home folder, so any folder below these is made on demand.
const HOMES = ["home", "Users", "root"];

/** Thrown when a call fails with an error number. An Error would waste time on a stack trace. */
class Refusal {
  /** @param {number} code */
  constructor(code) {
    this.code = code;
  }
}

/**
 * @param {keyof typeof ERRORS} name
 * @returns {never}
 */
function refuse(name) {
  throw new Refusal(ERRORS[name]);
}

class Inode {
  /** @type {{folder: Folder, name: string} | undefined} the folder and name of its latest link */
  home;

  /**
   * @param {number} number
   * @param {bigint} now ns since 1970
   */
  constructor(number, now) {
    this.number = number;
    this.links = 0;
    this.size = 0;
    this.accessed = this.modified = now;
  }
}

/** The bytes of `data` from `size` on are always zero. */
class File extends Inode {
  data = Buffer.alloc(0);
  unsynced = new Unsynced();
  /** @type {object | undefined} identifies the incarnation that wrote the first bytes */
  writer;
  wasSynced = false;

  /** @param {number} size */
  #setSize(size) {
    if (size > this.data.length)
      this.data = Buffer.concat([this.data], Math.min(2 * size, LARGEST_FILE));
    if (size < this.size) this.data.fill(0, size, this.size);
    this.size = size;
  }

  /**
   * Saves the size and the bytes that are about to change, so that the change can be undone.
   * @param {number} from
   * @param {number} to
   */
  #keep(from, to) {
    const { size } = this, old = Buffer.from(this.data.subarray(from, Math.min(to, size)));
    this.unsynced.add(() => {
      this.#setSize(size);
      if (old.length > 0) this.data.set(old, from);
    });
  }

  /** @param {number} size */
  resize(size) {
    if (size > LARGEST_FILE) refuse("FBIG");
    if (size !== this.size) this.#keep(size, this.size);
    this.#setSize(size);
  }

  /** Drops the unsynced writes after a failed sync. Appended bytes then read as zeros. */
  discardUnsynced() {
    const { size } = this;
    let shortest = size; // bytes that were cut off do not come back
    for (const undo of this.unsynced.undos.reverse()) {
      undo();
      shortest = Math.min(shortest, this.size);
    }
    this.unsynced.sync();
    this.#setSize(shortest);
    this.#setSize(size);
  }

  /**
   * @param {number} at
   * @param {Uint8Array} bytes
   */
  write(at, bytes) {
    const last = at + bytes.length;
    if (bytes.length > 0 && last > LARGEST_FILE) refuse("FBIG");
    const isWhole = bytes.length <= (at >= this.size ? LONGEST_WHOLE_APPEND : PAGE);
    for (let from = at, to; from < last; from = to) {
      to = isWhole ? last : Math.min(last, from - from % PAGE + PAGE);
      this.#keep(from, to);
      this.#setSize(Math.max(this.size, to));
      this.data.set(bytes.subarray(from - at, to - at), from);
    }
  }

  /**
   * @param {number} at
   * @param {Uint8Array} bytes
   * @returns {number} the number of bytes read
   */
  read(at, bytes) {
    const part = this.data.subarray(at, Math.min(this.size, at + bytes.length));
    bytes.set(part);
    return part.length;
  }
}

class Folder extends Inode {
  /** @type {Map<string, Inode>} */
  entries = new Map();
  /** @type {Folder} */
  parent = this;

  /**
   * @param {string} name
   * @returns {Inode | undefined}
   */
  get(name) {
    if (Buffer.byteLength(name) > LONGEST_NAME) refuse("NAMETOOLONG");
    return name === "." ? this : name === ".." ? this.parent : this.entries.get(name);
  }

  /**
   * @param {Inode} inode
   * @returns {boolean} whether the inode is this folder or one of its ancestors
   */
  isWithin(inode) {
    return inode === this || this.parent !== this && this.parent.isWithin(inode);
  }
}

/**
 * The result of resolving a path.
 * @typedef {object} Place
 * @property {Folder} folder
 * @property {string} name
 * @property {Inode | undefined} inode the file or folder with that name, if it exists
 * @property {boolean} hasSlash the path ends with a slash
 */

class Disk {
  /** @param {() => bigint} now ns since 1970 */
  constructor(now) {
    this.now = now;
    this.inodes = 0;
    this.names = new Unsynced();
    this.root = new Folder(++this.inodes, now());
    this.root.links = 1;
    for (const path of ["tmp", "var", "var/tmp", "var/log"])
      this.makeFolder(this.find(this.root, path));
    this.names.sync();
  }

  /**
   * Resolves a path. Its last component need not exist.
   * @param {Folder} start
   * @param {string} path
   * @param {boolean} [isCreating] the caller is about to create the last component
   * @returns {Place}
   */
  find(start, path, isCreating) {
    if (path === "") refuse("NOENT");
    const names = path.split("/").filter((name) => name !== "");
    const name = names.pop() ?? ".";
    let folder = path.startsWith("/") ? this.root : start;
    const isHome = isCreating && folder === this.root && HOMES.includes(names[0]);
    for (const step of names) {
      const next = folder.get(step) ?? (isHome ? this.add(folder, step, Folder) : refuse("NOENT"));
      folder = next instanceof Folder ? next : refuse("NOTDIR");
    }
    const inode = folder.get(name), hasSlash = path.endsWith("/");
    if (hasSlash && inode instanceof File) refuse("NOTDIR");
    return { folder, name, inode, hasSlash };
  }

  /**
   * @param {Folder} folder
   * @param {string} name
   * @param {Inode} inode
   */
  attach(folder, name, inode) {
    if (folder.links === 0) refuse("NOENT"); // it was removed while it was open
    folder.entries.set(name, inode);
    folder.modified = this.now();
    inode.links++;
    inode.home = { folder, name };
    if (inode instanceof Folder) inode.parent = folder;
  }

  /** @param {Place} place */
  detach({ folder, name, inode }) {
    folder.entries.delete(name);
    folder.modified = this.now();
    if (inode) inode.links--;
  }

  /**
   * @param {Folder} folder
   * @param {string} name
   * @param {typeof File | typeof Folder} Kind
   * @returns {Inode}
   */
  add(folder, name, Kind) {
    const inode = new Kind(++this.inodes, this.now());
    this.attach(folder, name, inode);
    this.names.add(() => this.detach({ folder, name, inode, hasSlash: false }));
    return inode;
  }

  /** @param {Place} place */
  makeFolder({ folder, name, inode }) {
    if (inode) refuse("EXIST");
    this.add(folder, name, Folder);
  }

  /**
   * Throws a Refusal unless the file or folder at a place can be removed.
   * @param {Place} place
   * @param {boolean} isFolder whether the caller expects a folder
   */
  checkRemoval({ name, inode }, isFolder) {
    if (!inode) refuse("NOENT");
    if (!(inode instanceof Folder)) {
      if (isFolder) refuse("NOTDIR");
      return;
    }
    if (!isFolder) refuse("ISDIR");
    if (name === ".") refuse("INVAL");
    if (inode.entries.size > 0 || name === "..") refuse("NOTEMPTY");
  }

  /**
   * @param {Place} place
   * @param {boolean} isFolder
   */
  remove(place, isFolder) {
    this.checkRemoval(place, isFolder);
    const { folder, name, inode } = place;
    this.detach(place);
    this.names.add(() => inode && this.attach(folder, name, inode));
  }

  /**
   * @param {Place} from
   * @param {Place} to
   */
  link(from, to) {
    const inode = from.inode ?? refuse("NOENT");
    if (to.inode) refuse("EXIST");
    if (inode instanceof Folder) refuse("PERM");
    this.attach(to.folder, to.name, inode);
    this.names.add(() => this.detach({ ...to, inode }));
  }

  /**
   * @param {Place} from
   * @param {Place} to
   */
  rename(from, to) {
    const inode = from.inode ?? refuse("NOENT");
    if ([from.name, to.name].some((name) => name === "." || name === "..")) refuse("BUSY");
    if (inode === to.inode) return;
    if (to.folder.isWithin(inode)) refuse("INVAL");
    if (to.inode) {
      this.checkRemoval(to, inode instanceof Folder);
      this.detach(to);
    } else if (to.hasSlash && inode instanceof File) {
      refuse("NOTDIR");
    }
    this.attach(to.folder, to.name, inode);
    this.detach(from);
    this.names.add(() => {
      this.attach(from.folder, from.name, inode);
      this.detach({ ...to, inode });
      if (to.inode) this.attach(to.folder, to.name, to.inode);
    });
  }

  /**
   * @param {Inode} inode
   * @returns {string} the path, or "" if the inode has no link
   */
  pathOf({ home, links }) {
    return home && links > 0 ? `${this.pathOf(home.folder)}/${home.name}` : "";
  }

  /**
   * @param {Inode} inode
   * @returns {boolean} whether a sync has anything to write. If not, the sync cannot fail
   */
  mustWrite(inode) {
    return (inode instanceof File ? inode.unsynced : this.names).undos.length > 0;
  }

  /** @param {Inode} inode */
  sync(inode) {
    if (inode instanceof File) {
      inode.unsynced.sync();
      inode.wasSynced = true;
    }
    this.names.sync();
  }

  /**
   * @param {Folder} [folder]
   * @param {string} [path] the folder's path
   * @returns {[string, Inode][]} the path and inode of everything below the folder
   */
  list(folder = this.root, path = "") {
    return [...folder.entries].flatMap(([name, inode]) => [[`${path}/${name}`, inode],
      ...inode instanceof Folder ? this.list(inode, `${path}/${name}`) : []]);
  }

  /**
   * Decides what survives a power failure.
   * @param {() => number} random
   * @param {boolean} leavesZeros files keep their sizes, and lost appends read as zeros
   * @returns {{names: string[], removals: string[], writes: string[], count: number,
   *   zeroTails: number}} the paths whose creation, removal or writes were lost, the total number
   *   of lost changes, and the number of files that now end in zeros
   */
  losePower(random, leavesZeros) {
    const before = this.list();
    let count = this.names.lose(random);
    const after = new Map(this.list());
    const names = before.filter(([path, inode]) => after.get(path) !== inode);
    const named = new Set(before.map(([, inode]) => inode)), paths = new Map(before);
    const removals = [...after].filter(([path, inode]) => !named.has(inode) && !paths.has(path));
    const writes = [];
    let zeroTails = 0;
    for (const [path, inode] of after) {
      if (!(inode instanceof File)) continue;
      const { size } = inode, lost = inode.unsynced.lose(random, leavesZeros);
      if (leavesZeros && inode.size < size) {
        inode.resize(size);
        inode.unsynced.sync();
        zeroTails++;
      }
      if (lost > 0) writes.push(path);
      count += lost;
    }
    return { names: names.map(([path]) => path), removals: removals.map(([path]) => path),
      writes, count, zeroTails };
  }
}

exports.Disk = Disk;
exports.ERRORS = ERRORS;
exports.File = File;
exports.Folder = Folder;
exports.Inode = Inode;
exports.PAGE = PAGE;
exports.Refusal = Refusal;
exports.refuse = refuse;
