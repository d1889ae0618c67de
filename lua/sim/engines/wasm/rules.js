// rules.js - parses the disk faults that apply in the current turn: see core/sim/disk/disk_rules.h.
"use strict";

/**
 * @param {string} pattern
 * @param {string} path
 * @returns {boolean} whether the path matches the pattern, as in the C function disk_matches
 */
function matches(pattern, path) {
  const parts = pattern.split("*").map((part) => part.replace(/[^\w]/g, "\\$&"));
  return pattern === "" || new RegExp(`(^|/)${parts.join("[^/]*")}$`).test(path);
}

/**
 * @param {string} text
 * @returns {{call: number, outcome: number, pattern: string}[]}
 */
function parseRules(text) {
  return text.split("\0").slice(0, -1)
    .map((rule) => ({ call: Number(rule[0]), outcome: Number(rule[1]), pattern: rule.slice(2) }));
}

module.exports = { matches, parseRules };
