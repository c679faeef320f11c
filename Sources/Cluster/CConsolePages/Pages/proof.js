// Checks in the browser that a record belongs to the log: RFC 9162, section 2.1.3.2, as examples/verify-proof.py does.
import { ask } from "./api.js";
import { count, dialog, fields, h, notice } from "./dom.js";

const bytes = (digits) => Uint8Array.from(digits.match(/../g), (pair) => parseInt(pair, 16));

async function sha256(...parts) {
  const digest = await crypto.subtle.digest("SHA-256", await new Blob(parts).arrayBuffer());
  return [...new Uint8Array(digest)].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** The root that follows from a record's hash and its path; null if the path has the wrong length. */
async function rootOf({ hash, leaf, count, path }) {
  const node = (left, right) => sha256(Uint8Array.of(1), bytes(left), bytes(right));
  let [digest, place, last] = [await sha256(Uint8Array.of(0), bytes(hash)), BigInt(leaf), BigInt(count - 1)];
  for (const sibling of path) {
    if (last === 0n) return null;
    if (place & 1n || place === last) {
      digest = await node(sibling, digest);
      while (place && !(place & 1n)) [place, last] = [place >> 1n, last >> 1n];
    } else {
      digest = await node(digest, sibling);
    }
    [place, last] = [place >> 1n, last >> 1n];
  }
  return last ? null : digest;
}

async function faultOf(proof, record) {
  if (proof.record !== record.record || proof.hash !== record.hash) return "The proof belongs to another record.";
  if (proof.body) {
    const numbers = new DataView(new ArrayBuffer(16));
    numbers.setBigUint64(0, BigInt(proof.record), true);
    numbers.setBigUint64(8, BigInt(proof.term), true);
    const body = Uint8Array.from(atob(proof.body), (character) => character.charCodeAt(0));
    if ((await sha256(numbers, body)) !== proof.hash) return "The record's content does not match its hash.";
  }
  return proof.leaf < proof.count && (await rootOf(proof)) === proof.root ? null : "The path does not lead from the record to the root.";
}

export async function checkProof(record) {
  const title = `The proof of record ${record.record}`;
  dialog(title, h("p.soft", "Checking…"));
  try {
    const proof = await ask("proof", { record: record.record });
    const fault = await faultOf(proof, record);
    dialog(title, [
      fault ? notice("bad", h("strong", "Verification failed. "), fault)
        : notice("", h("strong", "Verified. "), `Your browser has followed ${count(proof.path.length, "hash", "hashes")} from the record to the log's root hash.`),
      !proof.body && notice("warn", "The record contains password data, so only its hash was sent and checked."),
      fields([["Record's hash", h("code", proof.hash)], [`Root of ${count(proof.count, "record")}`, h("code", proof.root)]]),
      h("p.soft", "This cluster supplied the root hash. To check against a root hash that you saved earlier:"),
      h("pre", `kunlog log prove ${record.record} --head head.json`)]);
  } catch (error) {
    dialog(title, notice("bad", `The proof could not be checked. ${error.message}`));
  }
}
