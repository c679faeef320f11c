"""Values of PostgreSQL's types: an ordinary one first, then extremes."""

TEXTS = ["abc", "", "ü%\\ '"]
FLOATS = ["0.5", "0", "-1e30", "Infinity", "NaN"]
DOCUMENTS = ['{"abc": [1, null]}', '[1, "abc"]', "2", "true", "null"]
TIMESTAMPS = ["2024-02-29 10:20:30.5", "0001-01-01 BC", "infinity"]
BOUNDS = {
    "int4": "[1,5)", "int8": "[1,5)", "num": "[0.5,5]", "date": "[2024-01-01,2025-01-01)", "ts": "[2024-01-01,2025-01-01)",
    "tstz": "[2024-01-01,2025-01-01)"}
VALUES: dict[str, list[str]] = {
    "bool": ["t", "f"], "int2": ["2", "0", "-32768", "32767"], "int4": ["2", "0", "-1", "-2147483648", "2147483647"],
    "int8": ["2", "0", "-1", "-9223372036854775808", "9223372036854775807"], "float4": FLOATS, "float8": FLOATS,
    "numeric": FLOATS, "money": ["2.50", "0", "-92233720368547758.08"], "oid": ["1259", "0", "4294967295"],
    "text": TEXTS, "varchar": TEXTS, "bpchar": [*TEXTS, "abc "], "name": TEXTS, "char": ["r", ""],
    "bytea": ["abc", "", "\\x00ff"], "bit": ["1010", ""], "varbit": ["1010", ""],
    "date": ["2024-02-29", "0001-01-01 BC", "infinity"], "time": ["10:20:30.5", "24:00"], "timetz": ["10:20:30+02", "24:00-15"],
    "timestamp": TIMESTAMPS, "timestamptz": TIMESTAMPS, "interval": ["1 day 02:00", "0", "-178000000 years"],
    "json": DOCUMENTS, "jsonb": DOCUMENTS, "jsonpath": ["$.abc[*]", "$ > 1"], "xml": ["<a>b</a>", ""],
    "uuid": ["a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"], "inet": ["192.0.2.5/24", "::/0"], "cidr": ["192.0.2.0/24", "::/0"],
    "macaddr": ["08:00:2b:01:02:03"], "macaddr8": ["08:00:2b:ff:fe:01:02:03"],
    "tsvector": ["abc:1A d:2", ""], "tsquery": ["abc & !e", ""], "pg_lsn": ["1/10", "FFFFFFFF/FFFFFFFF"],
    "point": ["(1,2)", "(0,0)"], "lseg": ["[(0,0),(3,4)]"], "line": ["{1,2,3}"], "box": ["(3,4),(0,0)"],
    "path": ["((0,0),(3,4),(5,0))"], "polygon": ["((0,0),(3,4),(5,0))"], "circle": ["<(1,2),3>"],
    "tid": ["(0,1)"], "xid": ["2"], "xid8": ["2"], "cid": ["2"], "pg_snapshot": ["1:5:2"], "txid_snapshot": ["1:5:2"],
    "aclitem": ["abc=r/abc"], "oidvector": ["23 25", ""], "int2vector": ["1 2", ""], "refcursor": ["abc"],
    "regclass": ["pg_class", "counter"], "regtype": ["int4"], "regproc": ["now"], "regprocedure": ["now()"], "regoper": ["||/"],
    "regoperator": ["+(int4,int4)"], "regconfig": ["english"], "regdictionary": ["simple"], "regrole": ["abc"],
    "regnamespace": ["pg_catalog"], "regcollation": ['"C"'], "mood": ["sad", "glad"], "pair": ["(1,abc)", "(,)"],
    "_text": ["{abc,0}", "{}", "{{a,NULL},{c,d}}"], "_int4": ["{1,2}", "{}", "{{1,NULL},{3,4}}", "[-1:0]={1,2}"],
    "_float4": ["{0.1,0.2,0.4,1}", "{}"], "_float8": ["{0.5,1}", "{}"], "_char": ["{a}"], "_aclitem": ["{abc=r/abc}"],
    **{f"{name}range": [bounds, "empty", "(,)"] for name, bounds in BOUNDS.items()},
    **{f"{name}multirange": [f"{{{bounds}}}", "{}", "{(,)}"] for name, bounds in BOUNDS.items()}}
POLYMORPHIC = {
    "any": "int4", "anyelement": "int4", "anynonarray": "int4", "anyarray": "_int4", "anyenum": "mood", "record": "pair",
    "anyrange": "int4range", "anymultirange": "int4multirange", "anycompatible": "int4", "anycompatiblearray": "_int4"}
# Many functions take a keyword or a name as a text.
WORDS = ["hour", "UTC", "UTF8", "hex", "g", "SELECT", "USAGE", "CREATE", "EXECUTE", "SET", "NFC", "1", "work_mem", "[]", "default"]


def literal(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


def samples(type_name: str, word: str | None = None) -> list[str]:
    """Expressions of the type, of which the last is NULL. `word` replaces the ordinary text."""
    name = POLYMORPHIC.get(type_name, type_name)
    values = [word, *TEXTS] if word and name in ("text", "name") else VALUES.get(name, [])
    return [f'{value}::"{name}"' for value in [*map(literal, values), "NULL"]]
