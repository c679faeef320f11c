/// An order of texts that COLLATE names: by code point, as ICU orders a language, or as MySQL does.
///
/// Except in MySQL's, which are folded, only the same bytes are equal. So keys do not depend on ICU's version.
package struct TextCollation: Sendable, Hashable {
  /// The oid in `pg_collation`. The metadata log stores it.
  package let oid: UInt16
  /// In MySQL's casts and user variables: `MySQLCollation.width`, or 0 if that is unknown. It is neither stored nor compared.
  package private(set) var width: UInt8 = 0

  package init(oid: UInt16) { self.oid = oid }

  package func with(width: UInt8) -> TextCollation {
    var collation = self
    collation.width = width
    return collation
  }

  package static func == (left: TextCollation, right: TextCollation) -> Bool { left.oid == right.oid }
  package func hash(into hasher: inout Hasher) { hasher.combine(oid) }

  /// The database's.
  package static let standard = TextCollation(oid: 100)
  /// By code point, also against a text of another collation.
  package static let binary = TextCollation(oid: 950)
  /// Without letter case and accents: see `FoldedText`.
  package static let folded = TextCollation(oid: 12_342)
  /// By code point, without trailing blanks: see `PaddedText`.
  package static let padded = TextCollation(oid: 12_339)

  /// By the bytes of latin1, without trailing blanks: see `Latin1Text`.
  package static let latin1 = TextCollation(oid: padded.oid + revisionOffset)
  /// MySQL's default: the revision of `folded`.
  package static let general = TextCollation(oid: folded.oid + revisionOffset)

  package static let all = names.keys.sorted().map(TextCollation.init(oid:))

  /// - Throws: 42704 for an unknown name.
  package init(named name: String) throws(SQLError) {
    guard let found = Self.names.first(where: { $0.value == name }) else {
      throw SQLError(
        .undefinedObject, "collation \"\(name)\" for encoding \"UTF8\" does not exist",
        hint: "SELECT collname FROM pg_collation lists the collations, such as \"en-US-x-icu\".")
    }
    oid = found.key
  }

  package var name: String { Self.names[oid] ?? "default" }

  /// ICU's locale; nil if it orders by code point.
  package var locale: String? {
    if hasOptions {
      let (options, place) = Int(oid - Self.firstOptionsOID).quotientAndRemainder(dividingBy: Self.optionsStride)
      return place < Self.locales.count ? Self.locales[place] + "-u-" + Self.options[options] : nil
    }
    let place = Int(oid) - Int(Self.firstLocaleOID)
    return Self.locales.indices.contains(place) ? Self.locales[place] : nil
  }

  /// Whether it orders numbers by their value, or says which letter case comes first. Since feature level 30.
  package var hasOptions: Bool {
    (0..<Self.options.count * Self.optionsStride).contains(Int(oid) - Int(Self.firstOptionsOID))
  }

  /// What new columns get in place of a `_ci` collation that ignores trailing blanks. It pads the shorter text with blanks, so `a\t`
  /// sorts before `a`.
  package var revised: TextCollation {
    self == .folded || weightsPlace.map(WeightedText.hasRevision) == true
      ? TextCollation(oid: former.oid + Self.revisionOffset) : self
  }

  /// The collation that stood for it before feature level 29. Texts that are equal there are equal here too.
  package var former: TextCollation {
    oid >= Self.latin1.oid ? TextCollation(oid: oid - Self.revisionOffset) : self
  }

  package var isByCodePoint: Bool { locale == nil && !isFolded }

  /// Whether different texts can be equal. `Image.available` has the feature levels.
  package var isFolded: Bool { former == .folded || former == .padded || weightsPlace != nil }

  /// Whether it is folded, but letter case counts: MySQL's `_bin` and `_cs`. Before feature level 29, these compared bytes.
  package var isFoldedWithCase: Bool {
    former == .padded || weightsPlace.map { WeightedText.names[$0].hasSuffix("_cs") } == true
  }

  private var weightsPlace: Int? {
    let place = Int(former.oid) - Int(Self.firstWeightedOID)
    return place >= 0 && place < WeightedText.names.count ? place : nil
  }

  private var weights: WeightedText? { weightsPlace.map { WeightedText.all[$0] } }

  /// The same text for all texts that are equal. Unless it has a `locale`, keys are ordered like their texts.
  package func key(_ text: String) -> String {
    switch self {
    case .general: PaddedText.key(GeneralText.letters(text))
    case .folded: FoldedText.key(text)
    case .padded: PaddedText.key(text)
    case .latin1: PaddedText.key(Latin1Text.swapped(text))
    default: weights?.key(text, pads: self != former) ?? text
    }
  }

  /// A key without an order. A revision keeps its `former` keys where it can, and so the hash partitions of its rows.
  func equalityKey(_ text: String) -> String {
    self == .general ? GeneralText.letters(CharacterLength.trimmingTrailingBlanks(text)) : former.key(text)
  }

  /// The texts with one character for all that are equal.
  package func alike(_ texts: [String]) -> [String] {
    if self == .general { return texts.map(GeneralText.letters) }
    return self == .folded ? texts.map(FoldedText.letters) : weights?.alike(texts) ?? texts
  }

  /// The order of two texts in UTF-8; nil unless it is padded, or folded by weights.
  package var comparison: (@Sendable (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Int)? {
    if self == .general { return { GeneralText.compare($0, $1) } }
    if self == .padded { return { PaddedText.compare($0, $1) } }
    if self == .latin1 { return { Latin1Text.compare($0, $1) } }
    guard let weights else { return nil }
    return { [pads = self != former] in weights.compare($0, $1, pads: pads) }
  }

  /// A range with all texts that LIKE finds by this prefix; nil if there is no simple one.
  package func range(beginningWith prefix: String) -> (from: String, to: String)? {
    if self == .general { return GeneralText.range(beginningWith: prefix) }
    if self == .padded { return PaddedText.range(beginningWith: prefix) }
    if self == .latin1 { return Latin1Text.range(beginningWith: prefix) }
    if let weights { return weights.range(beginningWith: prefix, pads: self != former) }
    let start = key(prefix)
    guard locale == nil, let end = LikePattern.successor(of: start), key(end) == end else { return nil }
    return (start, end)
  }

  private static let firstWeightedOID: UInt16 = 12_343
  private static let revisionOffset: UInt16 = 1000

  private static let firstLocaleOID: UInt16 = 12_400
  private static let names: [UInt16: String] = locales.enumerated().reduce(
    into: [
      100: "default", 950: "C", 951: "POSIX", 12_339: "utf8mb4_pad_bin", 12_340: "ucs_basic", 12_341: "C.utf8",
      12_342: "utf8mb4_general_ci", latin1.oid: "latin1_bin", general.oid: "utf8mb4_general_ci_pad",
    ]
  ) { $0[firstLocaleOID + UInt16($1.offset)] = $1.element + "-x-icu" }
  .merging(WeightedText.names.enumerated().map { (firstWeightedOID + UInt16($0), $1) }) { $1 }
  .merging(revisedNames) { $1 }.merging(namesWithOptions) { $1 }

  /// ICU's keywords, as in a language tag. Their places give the oids: add new ones at the end.
  private static let options = ["kn", "kf-upper", "kf-lower", "kf-upper-kn", "kf-lower-kn"]
  private static let firstOptionsOID: UInt16 = 4000
  private static let optionsStride = 400

  private static let namesWithOptions: [(UInt16, String)] = options.enumerated().flatMap { number, option in
    locales.enumerated().map { place, locale in
      (firstOptionsOID + UInt16(number * optionsStride + place), "\(locale)-u-\(option)-x-icu")
    }
  }

  private static let revisedNames = WeightedText.names.indices.filter(WeightedText.hasRevision).map {
    (firstWeightedOID + revisionOffset + UInt16($0), WeightedText.names[$0] + "_pad")
  }

  /// Their places give the oids: add new ones at the end.
  private static let locales = """
    und af am ar as az be bg bn bo br bs ca cs cy da de dz el en eo es et eu fa fi fil fo fr ga gl gu ha he hi hr hu hy id
    ig is it ja ka kk kl km kn ko ky lb ln lo lt lv mk ml mn mr ms mt my nb ne nl nn or pa pl ps pt ro ru se si sk sl sq
    sr sv sw ta te th tk tr ug uk ur uz vi yi yo zh zu sr-Latn zh-Hans zh-Hant zh-Hans-CN zh-Hant-TW cs-CZ da-DK de-AT
    de-CH de-DE el-GR en-AU en-CA en-GB en-IN en-US es-ES es-MX fi-FI fr-BE fr-CA fr-CH fr-FR he-IL hu-HU it-IT ja-JP
    ko-KR nb-NO nl-BE nl-NL pl-PL pt-BR pt-PT ro-RO ru-RU sv-SE th-TH tr-TR uk-UA vi-VN
    """.split(whereSeparator: \.isWhitespace).map(String.init)
}

extension SQLType {
  /// The collation of the type, if different texts can be equal in it.
  package var folding: TextCollation? {
    (collation ?? definition?.domain?.base.collation).flatMap { $0.isFolded ? $0 : nil }
  }

  package var isFolded: Bool { folding != nil }

  /// Whether a language cannot just compare its stored texts.
  package var isOrderedByParts: Bool {
    let type = withoutDomain
    return type.isArray || type.composite != nil || type.keepsBlanks || type.isCitext || type.oid == SQLType.jsonb.oid
  }

  /// The collations of the texts that a value consists of: one for an array, and one for each such field.
  package func textCollations(default outer: TextCollation) -> [TextCollation] {
    let type = withoutDomain
    let own = type.collation.flatMap { $0 == .standard ? nil : $0 } ?? outer
    if let element = type.elementType { return element.textCollations(default: own) }
    if let form = type.composite { return form.attributes.flatMap { $0.type.textCollations(default: own) } }
    return type == .name ? [.binary] : type.category == .string || type == .unknown ? [own] : []
  }

  /// Whether it is `jsonb`, or has such a part.
  package var holdsDocuments: Bool { hasPart { $0.oid == SQLType.jsonb.oid } }

  /// The `textCollations`, then the database's for the strings in `jsonb` values.
  package func orderCollations(default outer: TextCollation) -> [TextCollation] {
    textCollations(default: outer) + (outer.locale != nil && holdsDocuments ? [outer] : [])
  }

  /// The type with the collation that COLLATE names.
  ///
  /// - Parameter ordersParts: whether all nodes can sort arrays and `citext` by a language.
  /// - Throws: 42804 for a type that is no text.
  package func collated(by collation: TextCollation, ordersParts: Bool) throws(SQLError) -> SQLType {
    guard (elementType ?? self).category == .string else {
      throw SQLError(.datatypeMismatch, "collations are not supported by type \(displayName)")
    }
    guard collation.isByCodePoint || ordersParts && !collation.isFolded || !isArray && !stored.isCitext
    else {
      throw SQLError(.featureNotSupported, "collation \"\(collation.name)\" for type \(displayName) is not supported")
    }
    return with(collation: collation)
  }
}
