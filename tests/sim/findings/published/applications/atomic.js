// A set in one file, which write-file-atomic replaces. With "sync-folder" it also syncs the folder.
const fs = require("fs");
const write = require("write-file-atomic");
const serve = require("./serve");

const items = fs.existsSync("db.json") ? JSON.parse(fs.readFileSync("db.json")) : [];

function add(item) {
  write.sync("db.json", JSON.stringify([...items, item]));
  if (process.argv[2] === "sync-folder") {
    const folder = fs.openSync(".");
    fs.fsyncSync(folder);
    fs.closeSync(folder);
  }
  items.push(item);
}

serve({ add, read: () => items });
