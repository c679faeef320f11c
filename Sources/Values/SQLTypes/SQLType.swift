/// The identity of a PostgreSQL type: its oid in `pg_type` and its modifier (`atttypmod`).
package struct SQLType: Hashable, Sendable {
  /// The oid in `pg_type`.
  package var oid: UInt32
  /// Length, precision and similar attributes, packed as in PostgreSQL; -1 for none.
  package var modifier: Int32
  /// What users have defined: set for their types and the arrays of these, if the catalog was at hand.
  package let definition: UserType?
  /// How texts are ordered; nil if no COLLATE has said it. Types that differ only in this are equal.
  package var collation: TextCollation?

  /// A type from its oid and modifier.
  package init(oid: UInt32, modifier: Int32 = -1, definition: UserType? = nil, collation: TextCollation? = nil) {
    self.collation = collation
    self.oid = oid
    self.modifier = modifier
    self.definition = definition
  }

  /// The same type without modifier and collation.
  package var base: SQLType { SQLType(oid: oid, definition: definition) }

  /// The same type with another modifier.
  package func with(modifier: Int32) -> SQLType {
    SQLType(oid: oid, modifier: modifier, definition: definition, collation: collation)
  }

  /// The same type with another collation.
  package func with(collation: TextCollation?) -> SQLType {
    SQLType(oid: oid, modifier: modifier, definition: definition, collation: collation)
  }

  /// Oid and modifier identify a type: its definition can change.
  package static func == (left: SQLType, right: SQLType) -> Bool {
    left.oid == right.oid && left.modifier == right.modifier
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(oid)
    hasher.combine(modifier)
  }

  /// Types of users have oids from here on.
  package static let firstUserOID: UInt32 = 16384

  /// `character varying(length)`, `character(length)`: the modifier for a length in characters.
  package static func lengthModifier(_ length: Int) -> Int32 { Int32(length) + 4 }

  /// The modifier of a `bpchar` without a length whose values keep their trailing blanks. Clients see -1.
  package static let blanksModifier: Int32 = -2

  /// Whether it is such a `bpchar`, or an array of it. Other values of `bpchar` are stored without trailing blanks.
  package var keepsBlanks: Bool { modifier == Self.blanksModifier }

  /// The modifier as PostgreSQL has it.
  package var typmod: Int32 { max(modifier, -1) }

  /// The modifier of `numeric(precision, scale)`; a scale may be negative (PostgreSQL 15).
  package static func numericModifier(precision: Int, scale: Int) -> Int32 {
    Int32(precision) << 16 | Int32(scale & 0x7ff) + 4
  }

  /// The length in characters of a `varchar(n)` or `char(n)`, nil if there is none.
  package var characterLength: Int? {
    modifier >= 4 && (oid == SQLType.varchar.oid || oid == SQLType.bpchar.oid) ? Int(modifier) - 4 : nil
  }

  /// Precision and scale of a `numeric(p, s)`, nil if there are none.
  package var numericPrecision: (precision: Int, scale: Int)? {
    guard modifier >= 4, oid == SQLType.numeric.oid else { return nil }
    let packed = Int(modifier) - 4
    let scale = packed & 0x7ff
    return (packed >> 16 & 0xffff, scale ^ 1024 - 1024)
  }

  /// The number of fractional second digits of a `time(n)`, `timestamp(n)` or `interval(n)`, nil if not set.
  package var fractionalSecondDigits: Int? {
    guard modifier >= 0 else { return nil }
    switch oid {
    case SQLType.time.oid, SQLType.timetz.oid, SQLType.timestamp.oid, SQLType.timestamptz.oid:
      return min(Int(modifier), 6)
    case SQLType.interval.oid:
      let digits = Int(modifier) & 0xffff
      return digits == 0xffff ? nil : min(digits, 6)
    default:
      return nil
    }
  }
}

/// PostgreSQL's type oids.
extension SQLType {
  /// The type `bool`.
  package static let bool = SQLType(oid: 16)
  /// The type `bytea`.
  package static let bytea = SQLType(oid: 17)
  /// The one-byte type `"char"` of the system catalogs.
  package static let char = SQLType(oid: 18)
  /// The type `name`.
  package static let name = SQLType(oid: 19)
  /// The type `int8`.
  package static let int8 = SQLType(oid: 20)
  /// The type `int2`.
  package static let int2 = SQLType(oid: 21)
  /// The type `int2vector`.
  package static let int2vector = SQLType(oid: 22)
  /// The type `int4`.
  package static let int4 = SQLType(oid: 23)
  /// The type `regproc`.
  package static let regproc = SQLType(oid: 24)
  /// The type `text`.
  package static let text = SQLType(oid: 25)
  /// The type `oid`.
  package static let oid = SQLType(oid: 26)
  /// The type `tid`.
  package static let tid = SQLType(oid: 27)
  /// The type `xid`.
  package static let xid = SQLType(oid: 28)
  /// The type `cid`.
  package static let cid = SQLType(oid: 29)
  /// The type `oidvector`.
  package static let oidvector = SQLType(oid: 30)
  /// The type `json`.
  package static let json = SQLType(oid: 114)
  /// The type `pg_node_tree`.
  package static let pgNodeTree = SQLType(oid: 194)
  /// The type `float4`.
  package static let float4 = SQLType(oid: 700)
  /// The type `float8`.
  package static let float8 = SQLType(oid: 701)
  /// The type of a literal before it is resolved.
  package static let unknown = SQLType(oid: 705)
  /// The type `aclitem`.
  package static let aclitem = SQLType(oid: 1033)
  /// The type `bpchar`.
  package static let bpchar = SQLType(oid: 1042)
  /// The type `varchar`.
  package static let varchar = SQLType(oid: 1043)
  /// The type `date`.
  package static let date = SQLType(oid: 1082)
  /// The type `time`.
  package static let time = SQLType(oid: 1083)
  /// The type `timestamp`.
  package static let timestamp = SQLType(oid: 1114)
  /// The type `timestamptz`.
  package static let timestamptz = SQLType(oid: 1184)
  /// The type `interval`.
  package static let interval = SQLType(oid: 1186)
  /// The type `timetz`.
  package static let timetz = SQLType(oid: 1266)
  /// The type `numeric`.
  package static let numeric = SQLType(oid: 1700)
  /// The type `regprocedure`.
  package static let regprocedure = SQLType(oid: 2202)
  /// The type `regoper`.
  package static let regoper = SQLType(oid: 2203)
  /// The type `regoperator`.
  package static let regoperator = SQLType(oid: 2204)
  /// The type `regclass`.
  package static let regclass = SQLType(oid: 2205)
  /// The type `regtype`.
  package static let regtype = SQLType(oid: 2206)
  /// The type `record`.
  package static let record = SQLType(oid: 2249)
  /// The type `cstring`.
  package static let cstring = SQLType(oid: 2275)
  /// The pseudo-type `"any"`.
  package static let any = SQLType(oid: 2276)
  /// The type `anyarray`.
  package static let anyarray = SQLType(oid: 2277)
  /// The type `void`.
  package static let void = SQLType(oid: 2278)
  package static let trigger = SQLType(oid: 2279)
  /// The type `anyelement`.
  package static let anyelement = SQLType(oid: 2283)
  /// The type `anynonarray`.
  package static let anynonarray = SQLType(oid: 2776)
  /// The type `citext`, which the extension of that name makes known. PostgreSQL gives it another oid in each database.
  package static let citext = SQLType(oid: 14001)
  /// The type `citext[]`.
  package static let citextArray = SQLType(oid: 14002)
  /// `citext` in a database with LC_CTYPE `C`, where only ASCII letters have a case.
  package static let asciiCitext = SQLType(oid: 14011)
  package static let asciiCitextArray = SQLType(oid: 14012)
  package var isCitext: Bool { oid == Self.citext.oid || oid == Self.asciiCitext.oid }
  /// The type that has its name in such a database.
  package var withASCIILetters: SQLType {
    oid == Self.citext.oid ? .asciiCitext : oid == Self.citextArray.oid ? .asciiCitextArray : self
  }
  /// The type `hstore`, as `citext`.
  package static let hstore = SQLType(oid: 14003)
  /// Whether the type, or that of its elements, is known only after CREATE EXTENSION.
  package var isOfExtension: Bool { (14001...14014).contains(oid) }
  /// The extension that makes it known.
  package var extensionName: String? {
    guard isOfExtension else { return nil }
    let name = (elementType ?? self).entry?.name
    return name == "lquery" ? "ltree" : name == "halfvec" ? "vector" : name
  }
  /// Whether the type, or that of its elements, needs feature level 17.
  package var isOfLevel17: Bool {
    let own = (elementType ?? self).base
    return own.entry?.typtype == "m"
      || [.tsvector, .tsquery, .regconfig, .regdictionary, .bit, .varbit, .money, .point, .xml].contains(own)
  }
  package static let vector = SQLType(oid: 14005)
  package static let halfvec = SQLType(oid: 14013)
  package static let ltree = SQLType(oid: 14007)
  package static let lquery = SQLType(oid: 14009)
  package static let bit = SQLType(oid: 1560)
  package static let varbit = SQLType(oid: 1562)
  package static let money = SQLType(oid: 790)
  package static let lsn = SQLType(oid: 3220)
  package static let xid8 = SQLType(oid: 5069)
  package static let point = SQLType(oid: 600)
  package static let xml = SQLType(oid: 142)
  /// The type `inet`.
  package static let inet = SQLType(oid: 869)
  /// The type `macaddr`.
  package static let macaddr = SQLType(oid: 829)
  /// The type `macaddr8`.
  package static let macaddr8 = SQLType(oid: 774)
  /// The type `numrange`.
  package static let numrange = SQLType(oid: 3906)
  /// The type `nummultirange`.
  package static let nummultirange = SQLType(oid: 4532)
  /// The range types whose equal values are stored alike.
  package static let plainRanges = [3904, 3908, 3910, 3912, 3926].map { SQLType(oid: $0) }
  /// The pseudo-type `anyenum`.
  package static let anyenum = SQLType(oid: 3500)
  /// The type `uuid`.
  package static let uuid = SQLType(oid: 2950)
  /// The type `jsonb`.
  package static let jsonb = SQLType(oid: 3802)
  package static let jsonpath = SQLType(oid: 4072)
  /// The types of text search.
  package static let tsvector = SQLType(oid: 3614)
  package static let tsquery = SQLType(oid: 3615)
  package static let regconfig = SQLType(oid: 3734)
  package static let regdictionary = SQLType(oid: 3769)
  /// The type `regnamespace`.
  package static let regnamespace = SQLType(oid: 4089)
  /// The type `regrole`.
  package static let regrole = SQLType(oid: 4096)
  /// The type `regcollation`.
  package static let regcollation = SQLType(oid: 4191)
  /// The type `anycompatible`.
  package static let anycompatible = SQLType(oid: 5077)
  /// The type `anycompatiblearray`.
  package static let anycompatiblearray = SQLType(oid: 5078)
}

/// PostgreSQL's array type oids.
extension SQLType {
  /// The type `bool[]`.
  package static let boolArray = SQLType(oid: 1000)
  /// The type `bytea[]`.
  package static let byteaArray = SQLType(oid: 1001)
  /// The type `name[]`.
  package static let nameArray = SQLType(oid: 1003)
  /// The type `int2[]`.
  package static let int2Array = SQLType(oid: 1005)
  /// The type `int4[]`.
  package static let int4Array = SQLType(oid: 1007)
  /// The type `text[]`.
  package static let textArray = SQLType(oid: 1009)
  /// The type `bpchar[]`.
  package static let bpcharArray = SQLType(oid: 1014)
  /// The type `varchar[]`.
  package static let varcharArray = SQLType(oid: 1015)
  /// The type `int8[]`.
  package static let int8Array = SQLType(oid: 1016)
  /// The type `float4[]`.
  package static let float4Array = SQLType(oid: 1021)
  /// The type `float8[]`.
  package static let float8Array = SQLType(oid: 1022)
  /// The type `oid[]`.
  package static let oidArray = SQLType(oid: 1028)
  /// The type `timetz[]`.
  package static let timetzArray = SQLType(oid: 1270)
  /// The type `timestamp[]`.
  package static let timestampArray = SQLType(oid: 1115)
  /// The type `date[]`.
  package static let dateArray = SQLType(oid: 1182)
  /// The type `time[]`.
  package static let timeArray = SQLType(oid: 1183)
  /// The type `timestamptz[]`.
  package static let timestamptzArray = SQLType(oid: 1185)
  /// The type `interval[]`.
  package static let intervalArray = SQLType(oid: 1187)
  /// The type `numeric[]`.
  package static let numericArray = SQLType(oid: 1231)
  /// The type `record[]`.
  package static let recordArray = SQLType(oid: 2287)
  /// The type `uuid[]`.
  package static let uuidArray = SQLType(oid: 2951)
  /// The type `jsonb[]`.
  package static let jsonbArray = SQLType(oid: 3807)
}
