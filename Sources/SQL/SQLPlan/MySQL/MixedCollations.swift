import Metadata
import MySQLValues
import SQLTypes

/// Chooses among the collations of MySQL's texts: COLLATE comes first, then columns, casts and variables, and `Literals` last.
struct MixedCollations: AnalyzerPart {
  let analyzer: Analyzer
  private var literals: Literals { analyzer.literals }

  /// Whether casts, variables and JSON_UNQUOTE have their own collations. False in older views and stored expressions.
  var isRevised: Bool { analyzer.viewCollation != 0 && analyzer.follows(level: FeatureLevel.castCollations) }

  /// Columns of PostgreSQL's dialect keep theirs, so that their indexes apply.
  func collation(_ values: [TypedExpression], isCompared: Bool) throws(SQLError) -> TextCollation? {
    let texts = values.filter { $0.kind == .text }
    let strong = widest(strongest(withoutNarrower(texts)))
    let found =
      try strong.isEmpty ? literals.collations(of: texts, isCompared: isCompared) : typing.collations(of: strong)
    // MySQL converts latin1 to Unicode, and refuses to mix the others. Here the default gives way.
    var folded = found.min { (Self.rank($0), $0.former.oid) < (Self.rank($1), $1.former.oid) }
    // An older column keeps its rules and its index, also beside COLLATE.
    if let former = folded?.former, former.revised == folded, strong.contains(where: { $0.type.folding == former }) {
      folded = former
    }
    if folded == .folded, isCompared, RevisedCollations(analyzer: analyzer).followForeignKey(strong) {
      folded = .general
    }
    // In MariaDB, a `json` column and its parts have `utf8mb4_bin`.
    if isCompared, folded != nil, strong.contains(where: \.isFromJSONColumn),
      !strong.contains(where: \.hasExplicitCollation), isRevised
    {
      folded = .padded
    }
    return found.first { !$0.isFolded } ?? folded
  }

  private static func rank(_ collation: TextCollation) -> Int {
    (collation.former == .folded ? 1 : collation.isLatin1 ? 3 : 0) - (collation.isFoldedWithCase ? 1 : 0)
  }

  private func strongest(_ texts: [TypedExpression]) -> [TypedExpression] {
    var strong = texts.filter {
      !$0.relations.isEmpty && !literals.givesWay($0) || $0.hasExplicitCollation || hasDeclaredCollation($0)
    }
    guard texts.count(where: { $0.type.collation != nil }) > strong.count(where: { $0.type.collation != nil }),
      isRevised
    else { return strong }
    strong.removeAll { $0.type.collation != nil && literals.isCoercible($0) }
    // Where MySQL refuses the mix, the column keeps its collation and its index.
    let winners = texts.filter { text in
      text.hasImplicitCollation && strong.allSatisfy { !$0.hasExplicitCollation && text.type.outranks($0.type) }
    }
    for text in texts where winners.isEmpty && text.hasImplicitCollation { warnIfWider(text, than: strong) }
    return winners.isEmpty ? strong : winners
  }

  /// A cast or variable in `ascii_bin` or `utf8mb3_bin` loses its collation beside a text of a wider character set.
  private func withoutNarrower(_ texts: [TypedExpression]) -> [TypedExpression] {
    guard texts.contains(where: { $0.type.collation == .padded && $0.hasImplicitCollation }) else { return texts }
    let others = texts.filter { $0.type.isFolded && $0.type.collation != .padded && !literals.isCoercible($0) }
    // latin1 lies between `ascii` and `utf8mb3`.
    let widths = others.map {
      $0.type.folding?.isLatin1 == true
        ? 2 : width(of: $0) ?? CharacterSetCalls(analyzer: analyzer).connection.bytesPerCharacter
    }
    return texts.filter { text in
      guard text.hasImplicitCollation, !text.hasExplicitCollation, let own = binCollation(of: [text]) else {
        return true
      }
      return widths.allSatisfy { $0 <= own.bytesPerCharacter }
    }
  }

  /// The widest of the `_bin` collations that these texts take from columns, casts and variables. All have the order `padded`.
  private func binCollation(of texts: some Sequence<TypedExpression>) -> MySQLCollation? {
    texts.compactMap { text -> MySQLCollation? in
      guard text.type.collation == .padded else { return nil }
      if let known = text.type.narrowCollation ?? typing.declaredType(of: text)?.collation { return known }
      switch text {
      case .call(let call) where call.givesImplicitCollation || call.givesJSONText:
        return call.arguments.first?.type.narrowCollation ?? .byCodePoint
      case .column, .subquery:
        return literals.source(of: text).flatMap { binCollation(of: $0.query.values(ofColumn: $0.index)) }
      default: return text.isVariableText ? .byCodePoint : binCollation(of: text.children)
      }
    }.max { $0.bytesPerCharacter < $1.bytesPerCharacter }
  }

  /// The type that a user variable takes from a text in `ascii_bin` or `utf8mb3_bin`; nil for other values.
  func narrowType(of value: TypedExpression) -> MySQLType? {
    guard value.kind == .text, value.type.collation ?? literals.collation == .padded, isRevised else { return nil }
    let collation = binCollation(of: [value]) ?? CharacterSetCalls(analyzer: analyzer).connection
    guard collation.bytesPerCharacter < 4 else { return nil }
    return (try? .named(collation.characterSet + "_bin")).map { (bin: MySQLCollation) in
      MySQLType(.longtext).completed(bin)
    }
  }

  /// Except with `_bin`, the type of a cast or variable does not tell `utf8mb4` from narrower character sets. Most have that of the connection.
  private func warnIfWider(_ text: TypedExpression, than columns: [TypedExpression]) {
    guard let own = text.type.folding, !own.isLatin1, let column = columns.first,
      column.type.folding?.former != own.former,
      let width = width(of: column), width < CharacterSetCalls(analyzer: analyzer).connection.bytesPerCharacter
    else { return }
    let warning = SQLError(
      mysql: 1267,
      "A column keeps its collation beside a cast or variable of a wider character set. Choose one with COLLATE")
    if !analyzer.warnings.contains(warning) { analyzer.warnings.append(warning) }
  }

  /// For `column = value` in the value's `_bin`: the same in the column's collation, which its index can find.
  func indexedEquality(_ left: TypedExpression, _ right: TypedExpression) throws(SQLError) -> TypedExpression? {
    let (column, value) = right.type.collation == .padded ? (left, right) : (right, left)
    // A collation without a revision counts trailing spaces, which `_bin` ignores.
    guard value.type.collation == .padded, case .column = column, let order = column.type.folding,
      order.revised != order.former,
      value.hasImplicitCollation, value.relations.isEmpty, !value.isVolatile, !value.hasExplicitCollation, isRevised
    else { return nil }
    return try typing.operatorCall(
      ["pg_catalog", "="], column, .collate(typing.converted(value, to: .text), order), at: -1)
  }

  /// A column of `ascii` or `utf8mb3` is converted to the wider character set of another, and loses its collation.
  private func widest(_ texts: [TypedExpression]) -> [TypedExpression] {
    guard texts.contains(where: { $0.type.folding?.former != texts[0].type.folding?.former }), isRevised else {
      return texts
    }
    let widths = texts.map { width(of: $0) }
    guard !widths.contains(nil), let widest = widths.compactMap(\.self).max() else { return texts }
    return zip(texts, widths).filter { $1 == widest }.map(\.0)
  }

  /// The bytes of a character in the widest of the columns that give the text its collation; nil if that is not known.
  private func width(of text: TypedExpression) -> Int? {
    guard text.type.isFolded, !text.hasExplicitCollation, !text.hasImplicitCollation else { return nil }
    guard case .column = text else { return text.children.compactMap(width).max() }
    return typing.declaredType(of: text)?.collation?.bytesPerCharacter
  }

  /// Whether a text gets a collation other than the default from a program's variable or a stored function.
  private func hasDeclaredCollation(_ value: TypedExpression) -> Bool {
    guard let order = value.type.collation, order.former != .folded else { return false }
    return value.contains(intoQueries: false) {
      typing.declaredType(of: $0).flatMap { analyzer.available($0.stored).collation } == order
    }
  }

  /// The text with a collation that counts like a column's.
  func implicit(_ text: TypedExpression, _ order: TextCollation?, in collation: MySQLCollation? = nil)
    -> TypedExpression
  {
    guard let order else { return text }
    let marked = collation?.narrowType.map { typing.retyped(text, $0) } ?? text
    return typing.call(InlinedCollations.boundary, [marked], text.type.with(collation: order), .inline("$1"))
  }

  /// The arguments that can give a function its collation. One that reads bytes, such as MD5, does not pass `_bin` on.
  func deciding(_ arguments: [TypedExpression], letters: some Sequence<Character>) -> [TypedExpression] {
    zip(letters, arguments).filter { $0 != "b" || $1.type.collation != .padded || !isRevised }.map(\.1)
  }

  /// The result of a function. It keeps the rank of its arguments' collation, also if it has become a constant.
  func result(_ text: TypedExpression, of arguments: some Sequence<TypedExpression>) -> TypedExpression {
    text.type.collation != nil && arguments.contains(where: \.hasImplicitCollation) && !text.hasExplicitCollation
      && isRevised ? implicit(text, text.type.collation, in: binCollation(of: arguments)) : text
  }

  /// The type of a cast, with `collation_connection` unless it names a character set.
  func target(_ type: MySQLType) -> MySQLType {
    var type = type
    if type.cast == .toConnection, isRevised { type.collation = CharacterSetCalls(analyzer: analyzer).connection }
    return type
  }

  /// The calls that give a text its collation; nil for others.
  func call(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    switch (name, a.count) {
    case ("_with_collation", 3), ("_introduced", 2):
      guard isRevised, let text = a[0].literal, let oid = a[1].literal?.integerValue else { return a[0] }
      let order = TextCollation(oid: UInt16(clamping: oid))
      guard name == "_introduced" else {
        let modifier = Int32(clamping: a[2].literal?.integerValue ?? -1)
        return .constant(text, (modifier < 0 ? SQLType.unknown : .text.with(modifier: modifier)).with(collation: order))
      }
      return order == literals.collation || a[0].type == .latin1Literal
        ? a[0] : .constant(text, .text.with(collation: order))
    case ("json_unquote", 1) where isRevised, ("json_quote", 1) where isRevised && !a[0].kind.isNumber:
      return try typing.mysqlFunction(name, a, as: .text.with(collation: .padded))
    case ("_cast", 2) where isRevised:
      guard let type = a[1].literal?.textValue.flatMap(MySQLType.init(encoded:)).map(target),
        let collation = type.collation
      else { return nil }
      guard type.cast != nil else {
        // The parser's cast under COLLATE. Only an assignment needs its character set.
        guard mysql?.contains(.assigns) == true, a[0].relations.isEmpty, let narrow = collation.narrowType else {
          return nil
        }
        return typing.retyped(try typing.mysqlCast(a[0], to: type), narrow)
      }
      if collation == .binary {
        return try typing.mysqlCast(a[0], to: MySQLType(type.length == nil ? .longblob : .binary, length: type.length))
      }
      let characterSet = collation.isDefault ? nil : try MySQLCollation.of(characterSet: collation.characterSet)
      let value = try CharacterSetCalls(analyzer: analyzer).recoded(a[0], to: characterSet)
      return implicit(try typing.mysqlCast(value, to: type), collation.order, in: collation)
    default: return nil
    }
  }

  /// A text that the session supplies. It is no literal, so it keeps its character set.
  func sessionValue(_ value: TypedExpression, isVariable: Bool) -> TypedExpression {
    guard value.kind == .text, isRevised else { return value }
    if case .parameter = value, isVariable { return implicit(value, value.type.collation) }
    guard value.type == .unknown, value.type.collation == nil, !value.isNullLiteral,
      literals.collation.isLatin1 || literals.areBytes && !isVariable
    else {
      return value
    }
    return typing.retyped(value, .text.with(collation: .general))
  }

  /// Beside a value that is no text, a variable of a `narrowType` takes that value's type, as other variables do.
  func withUntypedVariables(_ values: [TypedExpression]) -> [TypedExpression] {
    guard values.contains(where: { $0.type.narrowCollation != nil }), values.contains(where: { $0.kind != .text })
    else { return values }
    return values.map { $0.isVariableText && $0.type != .latin1Literal ? typing.retyped($0, .unknown) : $0 }
  }

  /// A text that is compared in this type, without a collation of its own that the comparison must ignore.
  func compared(_ text: TypedExpression, as type: SQLType) -> TypedExpression {
    guard text.type.collation != nil, isRevised else { return text }
    if type.collation == nil, text.type.collation == .padded || text.relations.isEmpty, !text.hasExplicitCollation,
      literals.isCoercible(text) || text.relations.isEmpty && text.hasImplicitCollation
    {
      return typing.retyped(text, .text)
    }
    return text.literal.map { .constant($0, text.type) } ?? text
  }
}

extension TypedExpression {
  /// Whether it is the text of a user variable. Like a literal, that takes the type of what it meets.
  var isVariableText: Bool {
    guard case .constant(_, let type) = self, type.collation != nil else { return false }
    return type == .unknown || type == .latin1Literal || type.narrowCollation != nil
  }

  fileprivate var isFromJSONColumn: Bool { type == .json && contains { $0.type == .json && $0.isColumn } }

  /// Whether it takes a collation from a cast or a user variable.
  var hasImplicitCollation: Bool {
    guard type.collation != nil else { return false }
    guard case .call(let call) = self else { return isVariableText || children.contains(where: \.hasImplicitCollation) }
    return call.givesImplicitCollation || !call.givesJSONText && call.arguments.contains(where: \.hasImplicitCollation)
  }
}

extension TypedExpression.Call {
  /// See `MixedCollations.implicit`.
  var givesImplicitCollation: Bool { signature.name == InlinedCollations.boundary || signature.name == "_variable" }

  /// Whether it is JSON_UNQUOTE or JSON_QUOTE, whose `utf8mb4_bin` gives way like the collation of a literal.
  var givesJSONText: Bool {
    type.collation == .padded
      && ["json_unquote", "json_quote"].contains { $0 + MySQLFunction.revisedSuffix == signature.name }
  }
}

extension SQLType {
  /// Unicode wins over latin1, and `_bin` over the other collations of its character set.
  fileprivate func outranks(_ other: SQLType) -> Bool {
    guard let own = folding, let theirs = other.folding else { return false }
    return own.isLatin1 == theirs.isLatin1 ? own.former == .padded && theirs.former != .padded : other.hasLatin1Bytes
  }
}

extension TextCollation {
  var isLatin1: Bool { self != .general && name.hasPrefix("latin1") }
}

extension AnalyzerPart {
  var mixed: MixedCollations { MixedCollations(analyzer: analyzer) }
}
