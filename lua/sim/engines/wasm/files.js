// files.js - the WASI calls for descriptors and paths. They work on the node's disk, see disk.js.
// A call that fails throws a Refusal.
"use strict";
const { APPEND, Descriptor, NONBLOCK } = require("./descriptors.js");
const { File, Folder, PAGE, refuse } = require("./disk.js");

const ROOT = 3; // the one folder that is open at the start
const CHARACTER_DEVICE = 2, FOLDER = 3, FILE = 4; // kinds
const CREATE = 1, ONLY_FOLDER = 2, EXCLUSIVE = 4, TRUNCATE = 8; // how to open
const MAY_READ = 2n, MAY_WRITE = 64n, MAY_LIST = 1n << 14n, ALL_RIGHTS = 0x1fffffffn;
const SYNCED = 2 | 16; // the flags for O_DSYNC and O_SYNC
const FROM_START = 0, FROM_HERE = 1, FROM_END = 2;
const SET_ACCESSED = 1, ACCESSED_NOW = 2, SET_MODIFIED = 4, MODIFIED_NOW = 8;

const kindOf = (inode) => inode instanceof File ? FILE : inode ? FOLDER : CHARACTER_DEVICE;

// A size or a position.
const whole = (number) => number < 0 ? refuse("INVAL") : Number(number);

// The entries of a folder from number `first` on, as fd_readdir returns them.
function encodeEntries(listing, first, most) {
  const parts = [];
  for (let i = first, length = 0; i < listing.length && length < most; i++) {
    const [name, inode] = listing[i];
    const part = Buffer.concat([Buffer.alloc(24), Buffer.from(name)]);
    part.writeBigUInt64LE(BigInt(i + 1), 0);
    part.writeBigUInt64LE(BigInt(inode.number), 8);
    part.writeUInt32LE(part.length - 24, 16);
    part[20] = kindOf(inode);
    parts.push(part);
    length += part.length;
  }
  return Buffer.concat(parts).subarray(0, most);
}

// Returns `open`, which maps numbers to descriptors, and the calls. `streams`: see descriptors.js.
// Text that is written to a file called *.log also goes to stderr. `awaitSync` lets the time
// of a sync pass, and returns whether it succeeds. `beginCall`, `trace`: see wasi.js.
function files(memory, disk, streams, awaitSync, { beginCall, trace }) {
  const open = new Map();
  for (const fd of [0, 1, 2])
    open.set(fd, Object.assign(new Descriptor(streams, fd === 0, fd > 0), { stream: fd }));
  const root = Object.assign(new Descriptor(streams, true, false), { inode: disk.root });
  open.set(ROOT, root);

  const get = (fd) => open.get(fd) ?? refuse("BADF");
  const folderOf = (fd) => get(fd).inode instanceof Folder ? get(fd).inode : refuse("NOTDIR");
  const find = (fd, name, length, isCreating) =>
    disk.find(folderOf(fd), memory.text(name, length), isCreating);
  const inodeAt = (fd, name, length) => find(fd, name, length).inode ?? refuse("NOENT");

  // A program keeps its state on disk if it writes a file that it has looked for, or reads one that
  // it wrote before a restart. It says so once, as any program may (core/node/statement.h), and
  // explore then kills it.
  let wanted = new Set();
  function noteDisk() {
    if (wanted) streams.write(2, Buffer.from("hearsay: has disk = true\n"));
    wanted = null;
  }
  function noteWrite(name) {
    if (wanted?.has(name)) noteDisk();
  }

  function read(fd, list, count, total, place) {
    const entry = get(fd);
    if (entry.name) wanted?.add(entry.name);
    if (entry.inode?.writer && entry.inode.writer !== open) noteDisk();
    let done = 0;
    memory.each(list, count, total, (part) => {
      if (done > 0 && !entry.inode) return 0; // a stream must not wait again
      const length = entry.read(part, place === undefined ? place : whole(place) + done);
      done += length;
      return length;
    });
  }

  function beginWrite(file, at, end) {
    const call = end > file.size ? "DISK_APPEND" : "DISK_OVERWRITE";
    const error = beginCall(call, file, Math.ceil(end / PAGE) > Math.ceil(file.size / PAGE));
    trace("write", file, { error, at, bytes: end - at });
    if (error) refuse(error);
  }

  function write(fd, list, count, total, place) {
    const entry = get(fd);
    if (entry.inode && entry.canWrite) {
      let length = 0;
      for (let i = 0; i < count; i++) length += memory.view.getUint32(list + 8 * i + 4, true);
      const at = entry.flags & APPEND ? entry.inode.size : whole(place ?? entry.at);
      if (length > 0) beginWrite(entry.inode, at, at + length);
    }
    let done = 0;
    memory.each(list, count, total, (part) => {
      entry.write(part, place === undefined ? place : whole(place) + done);
      done += part.length;
      return part.length;
    });
    if (entry.inode) {
      entry.inode.modified = disk.now();
      entry.inode.writer ??= open;
    }
    noteWrite(entry.name);
    if (entry.inode && entry.flags & SYNCED) sync(fd);
  }

  function resize(file, size) {
    if (size < file.size) beginCall("DISK_TRUNCATE", file);
    if (size !== file.size) trace("resize", file, { bytes: size });
    file.resize(size);
    if (size === 0) file.writer = undefined;
    file.modified = disk.now();
  }

  function seek(fd, offset, from, result) {
    const entry = get(fd), inode = entry.inode ?? refuse("SPIPE");
    const start = { [FROM_START]: 0, [FROM_HERE]: entry.at, [FROM_END]: inode.size }[from];
    entry.at = whole((start ?? refuse("INVAL")) + Number(offset));
    memory.setLong(result, entry.at);
  }

  function describe(inode, at) {
    memory.clear(at, 64);
    memory.view.setUint8(at + 16, kindOf(inode));
    if (!inode) return;
    const { number, links, size, accessed, modified } = inode;
    memory.setLong(at + 8, number);
    [links, size, accessed, modified, modified]
      .forEach((value, i) => memory.setLong(at + 24 + 8 * i, value));
  }

  function setTimes(inode, accessed, modified, which) {
    if (which & (SET_ACCESSED | ACCESSED_NOW))
      inode.accessed = which & ACCESSED_NOW ? disk.now() : accessed;
    if (which & (SET_MODIFIED | MODIFIED_NOW))
      inode.modified = which & MODIFIED_NOW ? disk.now() : modified;
  }

  // Returns what path_open opens, and creates or truncates it.
  function inodeToOpen(place, how, canWrite) {
    if (!place.inode) {
      if (!(how & CREATE)) refuse("NOENT");
      if (place.hasSlash) refuse("ISDIR");
      return disk.add(place.folder, place.name, File);
    }
    if (how & CREATE && how & EXCLUSIVE) refuse("EXIST");
    if (place.inode instanceof File) {
      if (how & ONLY_FOLDER) refuse("NOTDIR");
      if (how & TRUNCATE) resize(place.inode, 0);
    } else if (how & (CREATE | TRUNCATE) || canWrite && !(how & ONLY_FOLDER)) {
      refuse("ISDIR");
    }
    return place.inode;
  }

  function sync(fd) {
    const inode = get(fd).inode ?? refuse("INVAL");
    trace("sync", inode);
    const isDone = awaitSync(inode);
    trace("synced", inode, { error: isDone ? undefined : "IO" });
    if (!isDone) {
      if (inode instanceof File) inode.discardUnsynced();
      refuse("IO");
    }
    disk.sync(inode);
  }

  const calls = {
    fd_prestat_get(fd, at) {
      if (get(fd) !== root) refuse("BADF");
      memory.setLong(at, 1n << 32n); // a folder whose name has one byte
    },
    fd_prestat_dir_name(fd, at) {
      if (get(fd) !== root) refuse("BADF");
      memory.view.setUint8(at, 47);
    },
    path_open(folder, follow, name, length, how, rights, inherited, flags, result) {
      const place = find(folder, name, length, how & CREATE);
      if (!(rights & MAY_WRITE)) wanted?.add(place.name);
      const inode = inodeToOpen(place, how, rights & MAY_WRITE);
      const entry = new Descriptor(streams, Boolean(rights & MAY_READ),
        Boolean(rights & MAY_WRITE) && inode instanceof File);
      let fd = ROOT + 1;
      while (open.has(fd)) fd++;
      open.set(fd, Object.assign(entry, { inode, flags, name: place.name,
        stream: place.name.endsWith(".log") ? 2 : -1 }));
      memory.setSize(result, fd);
    },
    fd_close: (fd) => void (open.delete(fd) || refuse("BADF")),
    fd_renumber(fd, to) {
      const [entry] = [get(fd), get(to)];
      open.delete(fd);
      open.set(to, entry);
    },
    fd_read: (fd, list, count, total) => read(fd, list, count, total),
    fd_pread: (fd, list, count, place, total) => read(fd, list, count, total, place),
    fd_write: (fd, list, count, total) => write(fd, list, count, total),
    fd_pwrite: (fd, list, count, place, total) => write(fd, list, count, total, place),
    fd_seek: seek,
    fd_tell: (fd, result) => seek(fd, 0n, FROM_HERE, result),
    fd_readdir(fd, at, most, first, result) {
      const folder = folderOf(fd), entry = get(fd);
      if (first === 0n) // a program may remove entries while it reads them
        entry.listing = [[".", folder], ["..", folder.parent], ...folder.entries];
      const bytes = encodeEntries(entry.listing, Number(first), most);
      memory.part(at, bytes.length).set(bytes);
      memory.setSize(result, bytes.length);
    },
    fd_fdstat_get(fd, at) {
      const { inode, flags, canRead, canWrite } = get(fd);
      memory.clear(at, 24);
      memory.view.setUint8(at, kindOf(inode));
      memory.view.setUint16(at + 2, flags, true);
      memory.setLong(at + 8,
        ALL_RIGHTS & ~(canRead ? 0n : MAY_READ | MAY_LIST) & ~(canWrite ? 0n : MAY_WRITE));
      memory.setLong(at + 16, ALL_RIGHTS);
    },
    fd_fdstat_set_flags(fd, flags) { // as on Linux, the others cannot change
      const entry = get(fd);
      entry.flags = entry.flags & ~(APPEND | NONBLOCK) | flags & (APPEND | NONBLOCK);
    },
    fd_filestat_get: (fd, at) => describe(get(fd).inode, at),
    path_filestat_get: (fd, follow, name, length, at) => describe(inodeAt(fd, name, length), at),
    fd_filestat_set_size(fd, size) {
      const { inode, canWrite } = get(fd);
      resize(inode && canWrite ? inode : refuse("INVAL"), whole(size));
    },
    fd_allocate(fd, offset, length) {
      const entry = get(fd);
      if (length <= 0n) refuse("INVAL");
      if (!entry.canWrite) refuse("BADF");
      const end = whole(offset) + Number(length);
      if (end > entry.file().size) beginWrite(entry.file(), entry.file().size, end);
      resize(entry.file(), Math.max(entry.file().size, end));
    },
    fd_advise: (fd) => void (get(fd).inode ?? refuse("SPIPE")),
    fd_filestat_set_times: (fd, ...times) => setTimes(get(fd).inode ?? refuse("NOTSUP"), ...times),
    path_filestat_set_times: (fd, follow, name, length, ...times) =>
      setTimes(inodeAt(fd, name, length), ...times),
    fd_sync: sync,
    fd_datasync: sync,
    path_create_directory: (fd, name, length) => disk.makeFolder(find(fd, name, length, true)),
    path_remove_directory: (fd, name, length) => disk.remove(find(fd, name, length), true),
    path_unlink_file(fd, name, length) {
      const place = find(fd, name, length), from = place.inode && disk.pathOf(place.inode);
      disk.remove(place, false);
      trace("remove", undefined, { from });
    },
    path_rename(fd, name, length, ...to) {
      const moved = find(fd, name, length), from = moved.inode && disk.pathOf(moved.inode);
      disk.rename(moved, find(...to));
      trace("rename", moved.inode, { from });
      beginCall("DISK_RENAME", moved.inode);
      noteWrite(memory.text(to[1], to[2]).split("/").pop());
    },
    path_link: (fd, follow, name, length, ...to) => disk.link(find(fd, name, length), find(...to)),
    path_symlink: () => refuse("NOTSUP"),
    path_readlink: (fd, name, length) => inodeAt(fd, name, length) && refuse("INVAL"),
  };
  return { open, calls };
}

module.exports = { files };
