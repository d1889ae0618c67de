// unsynced.js - tracks the disk changes that a power failure may lose. The rules are simpler than
// those of core/sim/disk/volume.h:
//
// - A sync, or a write with O_SYNC, covers the whole file and makes all names durable.
// - A power failure loses no write out of order. It tears no write of up to 4 KiB, and no append of
//   up to 64 KiB. If a file has over 4,096 unsynced changes, the older half is durable.
// - The pages of a failed sync are gone at once, and only that call gets the error.
// - A full disk refuses the whole of a write that goes past the file's last block. It knows no
//   holes, and gains no freed space.
// - Damage affects only files that were synced.
"use strict";

// With this many unsynced changes, the older half becomes durable, as by background writeback.
const MOST = 4096;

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
   * Undoes the changes after a random point. At least half of the time it undoes all changes,
   * which exposes a missing sync soonest.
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
