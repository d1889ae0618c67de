// damage.js - flips a bit in a file or truncates a file, and can undo that damage. It follows the
// rules of core/sim/disk/damage.h.
"use strict";
const { File } = require("./disk.js");
const { matches } = require("./rules.js");

/** @param {File} file */
function usedLength(file) {
  let length = file.size;
  while (length > 0 && file.data[length - 1] === 0) length--;
  return length;
}

class Damage {
  /** @type {(() => string | undefined) | undefined} undoes the latest damage */
  #undo;

  /** @param {import("./disk.js").Disk} disk */
  constructor(disk) {
    this.disk = disk;
  }

  /** @returns {string | undefined} the path of the file, if it was still damaged */
  repair() {
    const path = this.#undo?.();
    this.#undo = undefined;
    return path;
  }

  /**
   * @param {number} number chooses the file
   * @param {number} place chooses the byte
   * @param {number} mask the bit to flip; 0 truncates the file instead
   * @param {string} pattern selects the files to choose from
   * @returns {string | undefined} the path of the damaged file, if any file qualified
   */
  spoil(number, place, mask, pattern) {
    const files = this.disk.list()
      .flatMap(([path, file]) => file instanceof File ? [{ path, file }] : []);
    const candidates = files.filter(({ path, file }) =>
      file.wasSynced && matches(pattern, path) && usedLength(file) > 0);
    if (candidates.length === 0) return undefined;
    for (const { file } of files) file.unsynced.sync();
    this.disk.names.sync();
    this.repair();
    const { path, file } = candidates[number % candidates.length];
    const at = place % Math.max(1, usedLength(file));
    const old = Buffer.from(file.data.subarray(at, mask ? at + 1 : file.size));
    if (mask) file.data[at] ^= mask;
    else file.resize(at);
    file.unsynced.sync();
    this.#undo = () => {
      const isDamaged = mask ? at < file.size && file.data[at] === (old[0] ^ mask)
        : file.size === at;
      if (!isDamaged || file.links === 0) return undefined;
      file.write(at, old);
      file.unsynced.sync();
      return path;
    };
    return path;
  }
}

module.exports = { Damage };
