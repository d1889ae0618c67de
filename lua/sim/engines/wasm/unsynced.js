// unsynced.js - the changes to a disk that a power failure may take. The rules are simpler than
// those of core/disk/volume.h, and core/disk/README.md lists the differences.
"use strict";

const MOST = 4096; // changes; then the older half reaches the disk, as it would in time

/** The changes of a file's bytes, or of a disk's names, since the last sync. */
class Unsynced {
  /** @type {(() => void)[]} each undoes one change */
  undos = [];

  /** @param {() => void} undo */
  add(undo) {
    if (this.undos.length === MOST) this.undos.splice(0, MOST / 2);
    this.undos.push(undo);
  }

  sync() {
    this.undos = [];
  }

  /**
   * Undoes the changes from some point on; most often all, which finds a missing sync soonest.
   * @param {() => number} random
   * @param {boolean} [losesLast] the last change never survives
   * @returns {number} how many were undone
   */
  lose(random, losesLast) {
    const { undos } = this;
    const most = losesLast ? Math.max(0, undos.length - 1) : undos.length;
    const survivors = random() & 1 ? 0 : (random() >>> 0) % (most + 1);
    for (let i = undos.length; i-- > survivors;) undos[i]();
    this.sync();
    return undos.length - survivors;
  }
}

module.exports = { Unsynced };
