// files.js - a small file system in memory, for programs that write a log or keep data. Folders are
// only parts of names. `disk` maps the names of files to {data, size}, and outlives the program.
"use strict";

const BADF = 8, EXIST = 20, NOENT = 44, SPIPE = 70; // error numbers
const ROOT = 3; // the one folder that is open
const CHARACTER_DEVICE = 2, FOLDER = 3, FILE = 4; // kinds
const CREATE = 1, EXCLUSIVE = 4, TRUNCATE = 8, APPEND = 1;
const FROM_HERE = 1, FROM_END = 2;

function write(file, at, bytes) {
  const end = at + bytes.length;
  if (end > file.data.length) file.data = Buffer.concat([file.data], 2 * end);
  file.data.set(bytes, at);
  file.size = Math.max(file.size, end);
  return bytes.length;
}

function read(file, at, bytes) {
  const part = file.data.subarray(at, Math.min(file.size, at + bytes.length));
  bytes.set(part);
  return part.length;
}

// The WASI calls for files. Writes to a file called *.log also go to `log`.
function files(memory, disk, log) {
  const open = new Map(); // descriptors to {file, at, isAppending, isLog}
  let last = ROOT;

  // Moves bytes between a file and the buffers of a list, at `place` or the current position.
  function move(fd, list, count, total, transfer, place) {
    const entry = open.get(fd);
    if (!entry) return BADF;
    let at = place === undefined ? entry.at : Number(place);
    const error = memory.each(list, count, total, (part) => {
      const length = transfer(entry, at, part);
      at += length;
      return length;
    });
    if (place === undefined) entry.at = at;
    return error;
  }

  function put(entry, at, part) {
    if (entry.isLog) log(part);
    return write(entry.file, entry.isAppending ? entry.file.size : at, part);
  }
  const get = (entry, at, part) => read(entry.file, at, part);

  function describe(kind, size, at) {
    memory.clear(at, 64);
    memory.view.setUint8(at + 16, kind);
    memory.setLong(at + 32, size);
    return 0;
  }

  const kindOf = (fd) => fd < ROOT ? CHARACTER_DEVICE : fd === ROOT ? FOLDER : open.has(fd) && FILE;

  const calls = {
    fd_prestat_get(fd, at) {
      if (fd !== ROOT) return BADF;
      memory.setLong(at, 1n << 32n); // a folder whose name has one byte
      return 0;
    },
    fd_prestat_dir_name(fd, at) {
      memory.view.setUint8(at, 47);
      return 0;
    },
    path_open(folder, follow, name, length, how, rights, inherited, flags, result) {
      const path = memory.text(name, length);
      let file = disk.get(path);
      if (file && how & EXCLUSIVE) return EXIST;
      if (!file && !(how & CREATE)) return NOENT;
      if (!file) disk.set(path, file = { data: Buffer.alloc(0), size: 0 });
      if (how & TRUNCATE) file.size = 0;
      open.set(++last, { file, at: 0, isAppending: flags & APPEND, isLog: path.endsWith(".log") });
      memory.setSize(result, last);
      return 0;
    },
    fd_close: (fd) => open.delete(fd) || fd <= ROOT ? 0 : BADF,
    fd_write: (fd, list, count, total) => move(fd, list, count, total, put),
    fd_pwrite: (fd, list, count, place, total) => move(fd, list, count, total, put, place),
    fd_read: (fd, list, count, total) => move(fd, list, count, total, get),
    fd_pread: (fd, list, count, place, total) => move(fd, list, count, total, get, place),
    fd_seek(fd, offset, from, result) {
      const entry = open.get(fd);
      if (!entry) return fd < ROOT ? SPIPE : BADF;
      const start = from === FROM_HERE ? entry.at : from === FROM_END ? entry.file.size : 0;
      entry.at = start + Number(offset);
      memory.setLong(result, entry.at);
      return 0;
    },
    fd_filestat_get(fd, at) {
      const kind = kindOf(fd);
      return kind ? describe(kind, kind === FILE ? open.get(fd).file.size : 0, at) : BADF;
    },
    path_filestat_get(folder, follow, name, length, at) {
      const file = disk.get(memory.text(name, length));
      return file ? describe(FILE, file.size, at) : NOENT;
    },
    fd_filestat_set_size(fd, size) {
      const entry = open.get(fd);
      if (!entry) return BADF;
      write(entry.file, Number(size), Buffer.alloc(0));
      entry.file.size = Number(size);
      return 0;
    },
    path_unlink_file: (folder, name, length) => disk.delete(memory.text(name, length)) ? 0 : NOENT,
    path_rename(folder, name, length, to, toName, toLength) {
      const path = memory.text(name, length), file = disk.get(path);
      if (!file) return NOENT;
      disk.delete(path);
      disk.set(memory.text(toName, toLength), file);
      return 0;
    },
    path_create_directory: () => 0,
    fd_sync: () => 0,
    fd_datasync: () => 0,
  };
  return { kindOf, calls };
}

module.exports = { files };
