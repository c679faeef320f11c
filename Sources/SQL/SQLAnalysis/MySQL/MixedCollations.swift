import Metadata
import MySQLValues
import SQLTypes

/// Chooses among the collations of MySQL's texts: COLLATE comes first, then columns, casts and variables, and `Literals` last.
struct MixedCollations: AnalyzerPart {
  let analyzer: Analyzer
  private var literals: Literals { analyzer.literals }

  /// Whether casts, variables and JSON_UNQUOTE have their own collations. False in older views and stored expressions.
  var isRevised: Bool { analyzer.context.viewCollation != 0 && analyzer.follows(StoredGeneration.mysqlCalendar) }

  /// Columns of PostgreSQL's dialect keep theirs, so that their indexes apply.
  func collation(_ values: [TypedExpression], isCompared: Bool) throws(SQLError) -> TextCollation? {
    let texts = characterSets.withoutNarrower(values.filter { $0.kind == .text })
    let strong = strongest(texts)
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
    return winners.isEmpty ? strong : winners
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

  /// Whether a text gets a collation other than the default from a program's variable or a stored function.
  private func hasDeclaredCollation(_ value: TypedExpression) -> Bool {
    guard let order = value.type.collation, order.former != .folded else { return false }
    return value.contains(intoQueries: false) {
      typing.declaredType(of: $0).flatMap { analyzer.available($0.stored).collation } == order
    }
  }

  /// The text with a collation that counts like a column's.
  ///
  /// - Parameter sources: the texts that give it its character set, if `order` does not.
  func implicit(_ text: TypedExpression, _ order: TextCollation?, from sources: [TypedExpression] = [])
    -> TypedExpression
  {
    guard var order else { return text }
    if !sources.isEmpty { order = order.with(width: characterSets.width(of: sources)) }
    return typing.call(InlinedCollations.boundary, [text], text.type.with(collation: order), .inline("$1"))
  }

  /// The arguments that can give a function its collation. One that reads bytes, such as MD5, does not pass `_bin` on.
  func deciding(_ arguments: [TypedExpression], letters: some Sequence<Character>) -> [TypedExpression] {
    zip(letters, arguments).filter { $0 != "b" || $1.type.collation != .padded || !isRevised }.map(\.1)
  }

  /// The result of a function. It keeps the rank of its arguments' collation, also if it has become a constant.
  func result(_ text: TypedExpression, of arguments: some Sequence<TypedExpression>) -> TypedExpression {
    text.type.collation != nil && arguments.contains(where: \.hasImplicitCollation) && !text.hasExplicitCollation
      && isRevised ? implicit(text, text.type.collation, from: Array(arguments)) : text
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
    case ("_with_collation", 4):
      guard isRevised, let text = a[0].literal else { return a[0] }
      let numbers = a.dropFirst().map { $0.literal?.integerValue ?? 0 }
      let order = TextCollation(oid: UInt16(clamping: numbers[0])).with(width: UInt8(clamping: numbers[2]))
      return .constant(text, (numbers[1] < 0 ? SQLType.unknown : .latin1Literal).with(collation: order))
    case ("_introduced", 2):
      guard isRevised, let text = a[0].literal, let name = a[1].literal?.textValue else { return a[0] }
      let collation = try MySQLCollation.named(name)
      analyzer.notes.literalWidths[text] = collation.width
      return collation.order == literals.collation || a[0].type == .latin1Literal
        ? a[0] : .constant(text, .text.with(collation: collation.order))
    case ("json_unquote", 1) where isRevised, ("json_quote", 1) where isRevised && !a[0].kind.isNumber:
      return try typing.mysqlFunction(name, a, as: .text.with(collation: .padded))
    case ("_cast", 2) where isRevised:
      guard let type = a[1].literal?.textValue.flatMap(MySQLType.init(encoded:)).map(target),
        let collation = type.collation, type.cast != nil
      else { return nil }
      if collation == .binary {
        return try typing.mysqlCast(a[0], to: MySQLType(type.length == nil ? .longblob : .binary, length: type.length))
      }
      let characterSet = collation.isDefault ? nil : try MySQLCollation.of(characterSet: collation.characterSet)
      let value = try CharacterSetCalls(analyzer: analyzer).recoded(a[0], to: characterSet)
      let width = type.cast == .toConnection ? characterSets.connectionWidth : collation.width
      return implicit(try typing.mysqlCast(value, to: type), collation.order.with(width: width))
    default: return nil
    }
  }

  /// A text that the session supplies. It is no literal, so it keeps its character set: `utf8mb3`, except for a user variable.
  func sessionValue(_ value: TypedExpression, isVariable: Bool) -> TypedExpression {
    guard value.kind == .text, isRevised else { return value }
    if case .parameter = value, isVariable { return implicit(value, value.type.collation) }
    if !isVariable, analyzer.clause != .values, let text = value.literal {
      analyzer.notes.literalWidths[text] = 3
    }
    guard value.type == .unknown, value.type.collation == nil, !value.isNullLiteral,
      literals.collation.isLatin1 || literals.areBytes && !isVariable
    else {
      return value
    }
    return typing.retyped(value, .text.with(collation: .general))
  }

  /// A text without a collation. It gets the default one where a user variable may keep it.
  func assignable(_ text: TypedExpression) -> TypedExpression {
    mysql?.contains(.assigns) == true && isRevised ? typing.retyped(text, .text.with(collation: .general)) : text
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
    return type == .unknown || type == .latin1Literal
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
