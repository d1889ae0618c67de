// dump.js - copies the files of a node into a real folder.
"use strict";
const fs = require("node:fs");
const { File, Folder } = require("./disk.js");

/**
 * Throws if it cannot write.
 * @param {Folder} folder
 * @param {string} path
 */
function dump(folder, path) {
  fs.mkdirSync(path, { recursive: true });
  for (const [name, inode] of folder.entries) {
    if (inode instanceof Folder) dump(inode, `${path}/${name}`);
    if (inode instanceof File)
      fs.writeFileSync(`${path}/${name}`, inode.data.subarray(0, inode.size), { flag: "wx" });
  }
}

module.exports = { dump };
