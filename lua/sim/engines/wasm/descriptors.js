// descriptors.js - a program's file descriptors: its standard streams, open files and folders.
"use strict";
const { File, Folder, refuse } = require("./disk.js");

const APPEND = 1, NONBLOCK = 4; // flags

/** The streams of a node, see wasi.js.
 * @typedef {object} Streams
 * @property {(bytes: Uint8Array, isBlocking: boolean) => number} read
 * @property {(fd: number, bytes: Uint8Array) => void} write
 */

class Descriptor {
  /** @type {import("./disk.js").Inode | undefined} undefined for a standard stream */
  inode;
  /** @type {[string, import("./disk.js").Inode][]} the entries of a folder being read */
  listing = [];
  stream = -1; // 0 to 2; for a file, the stream that gets a copy of its text
  at = 0;
  flags = 0;

  /**
   * @param {Streams} streams
   * @param {boolean} canRead
   * @param {boolean} canWrite
   */
  constructor(streams, canRead, canWrite) {
    this.streams = streams;
    this.canRead = canRead;
    this.canWrite = canWrite;
  }

  /** @returns {File} the open file. Throws a Refusal for a folder or a stream */
  file() {
    if (this.inode instanceof File) return this.inode;
    return refuse(this.inode instanceof Folder ? "ISDIR" : "SPIPE");
  }

  /**
   * @param {Uint8Array} bytes
   * @param {number} [place] default: the current position, which then moves
   * @returns {number} the number of bytes read
   */
  read(bytes, place) {
    if (!this.inode && place === undefined && this.canRead)
      return this.streams.read(bytes, !(this.flags & NONBLOCK));
    if (!this.canRead && !(this.inode instanceof Folder)) refuse("BADF");
    const length = this.file().read(place ?? this.at, bytes);
    if (place === undefined) this.at += length;
    return length;
  }

  /**
   * @param {Uint8Array} bytes
   * @param {number} [place] default: the current position, which then moves
   */
  write(bytes, place) {
    if (!this.canWrite) refuse("BADF");
    if (this.inode || place !== undefined) {
      const file = this.file(), at = this.flags & APPEND ? file.size : place ?? this.at;
      file.write(at, bytes);
      if (place === undefined) this.at = at + bytes.length;
      if (bytes.includes(0)) this.stream = -1; // binary data, such as a write-ahead log
    }
    if (this.stream > 0) this.streams.write(this.stream, bytes);
  }
}

module.exports = { APPEND, Descriptor, NONBLOCK };
