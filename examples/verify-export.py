#!/usr/bin/env python3
"""Verifies a file from `kunlog log export FILE` against a head that you have kept, without Kunlog's code.

  verify-export.py EXPORT HEAD.json

It follows docs/reference/history-format.md, and needs the package `cryptography`. Exit status 0: the export is intact.
"""
import base64
import hashlib
import json
import sys

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey


def sha256(*parts):
    return hashlib.sha256(b"".join(parts)).digest()


def require(condition, reason):
    if not condition:
        sys.exit(f"REFUSED: {reason}")


def half(count):
    """The largest power of two below the count."""
    return 1 << (count - 1).bit_length() - 1


def root(leaves):
    if len(leaves) == 1:
        return sha256(b"\0", leaves[0])
    return sha256(b"\1", root(leaves[:half(len(leaves))]), root(leaves[half(len(leaves)):]))


def root_by_path(leaf, place, count, path):
    if count == 1:
        require(place == 0 and not path, "a path is too long")
        return sha256(b"\0", leaf)
    left, sibling = half(count), bytes.fromhex(path[-1])
    if place < left:
        return sha256(b"\1", root_by_path(leaf, place, left, path[:-1]), sibling)
    return sha256(b"\1", sibling, root_by_path(leaf, place - left, count - left, path[:-1]))


def check_signature(key, signature, text):
    Ed25519PublicKey.from_public_bytes(base64.b64decode(key)).verify(signature, text.encode())


def verify(lines, kept):
    first, *records, end = lines
    require(first == {"format": "kunlog history 1"}, "this is no export")
    require(all(a["index"] < b["index"] for a, b in zip(records, records[1:], strict=False)), "records are out of order")
    require(end["older_count"] or not end["older_records"], "a new cluster has no older records")
    head, older, leaves = end["head"], b"", [bytes.fromhex(end["older_root"])]
    for number, record in enumerate(records):
        place = record["index"].to_bytes(8, "little") + record["term"].to_bytes(8, "little")
        digest = sha256(place, base64.b64decode(record["body"], validate=True))
        if number >= end["older_records"]:
            leaves.append(digest)
        elif "path" in record:
            require(root_by_path(digest, record["leaf"], end["older_count"], record["path"]) == leaves[0], "a proof is wrong")
            older += digest + b"\1"
        else:
            older += digest + b"\0"
    require(root(leaves[:kept["permanent_count"]]).hex() == kept["permanent_root"], "the records are not those of your head")

    keys = [line.split() for line in end["keys"]]
    keys = keys[[key[0] for key in keys].index(kept["key"]):]
    for before, key in zip(keys, keys[1:], strict=False):
        require(len(key) == 2, "a later key is not endorsed by the one before it")
        check_signature(before[0], base64.b64decode(key[1]), f"kunlog signing key\n{key[0]}\n")
    text = (f"kunlog/{head['cluster_id']}\n{len(leaves)}\n{base64.b64encode(root(leaves)).decode()}\n"
            f"records {head['count']} {head['first_index']} {head['record_index']} {head['root']} {head['chain_hash']}\n"
            f"older {end['older_count']} {sha256(older).hex()}\n")
    check_signature(keys[-1][0], base64.b64decode(head["checkpoint"].split()[-1])[4:], text)
    print(f"{len(records)} permanent records up to {head['record_index']} are intact")


if len(sys.argv) != 3:
    sys.exit(__doc__)
with open(sys.argv[1], encoding="utf-8") as export, open(sys.argv[2], encoding="utf-8") as kept_head:
    try:
        verify([json.loads(line) for line in export], json.load(kept_head))
    except InvalidSignature:
        sys.exit("REFUSED: a signature does not match")
    except (ValueError, LookupError, TypeError, AttributeError, OverflowError) as error:
        sys.exit(f"REFUSED: the export or the head is malformed, or signed by an unknown key: {error!r}")
