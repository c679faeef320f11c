import Metadata
import MySQLValues
import SQLTypes

/// Finds the character sets of MySQL's texts, which their orders do not tell. A width is a `MySQLCollation.width`, or 0 if unknown.
struct CharacterSets: AnalyzerPart {
  /// What a statement says about its literals. Their types cannot hold it, because literals take the types of other values.
  struct OfLiterals {
    var widths: [StoredValue: UInt8] = [:]
    /// Whether the client has sent more than ASCII under `SET NAMES binary`.
    var haveBytes = false

    mutating func note(_ text: StoredValue, in collation: MySQLCollation) {
      if collation == .binary { haveBytes = true } else { widths[text] = collation.width }
    }
  }

  let analyzer: Analyzer
  private var literals: Literals { analyzer.literals }

  /// False in older stored expressions.
  var areRevised: Bool { analyzer.expressionLevel ?? .max >= FeatureLevel.characterSets }

  /// An older program may not have kept its `collation_connection`.
  var connectionWidth: UInt8 {
    if let program = planner.session.variables, program.collation == nil, analyzer.viewCollation == nil { return 0 }
    return CharacterSetCalls(analyzer: analyzer).connection.width
  }

  /// A column, cast or variable loses its collation beside another one of a wider character set.
  func withoutNarrower(_ texts: [TypedExpression]) -> [TypedExpression] {
    guard texts.count > 1, let order = texts.first(where: \.type.isFolded)?.type.folding?.former,
      texts.contains(where: { Self.order(of: $0) ?? order != order }), mixed.isRevised,
      !texts.contains(where: \.hasExplicitCollation)
    else { return texts }
    let rivals = texts.filter { Self.order(of: $0) != nil && !literals.isCoercible($0) }.map { ($0, width(of: [$0])) }
    return texts.filter { text in
      let own = width(of: [text])
      return own == 0 || !rivals.contains { givesWay(text, own, to: $0.0, $0.1) }
    }
  }

  private func givesWay(_ text: TypedExpression, _ own: UInt8, to rival: TypedExpression, _ other: UInt8) -> Bool {
    guard Self.order(of: text) != Self.order(of: rival) else { return false }
    let isBesideColumn = !rival.hasImplicitCollation && !rival.relations.isEmpty
    if text.hasImplicitCollation {
      let isKnown = other > 0 && (areRevised || isBesideColumn || other == 2)
      return own < (isKnown ? other : CharacterSetCalls(analyzer: analyzer).connection.width)
        && (areRevised && isKnown || text.type.collation == .padded)
    }
    guard areRevised else { return own < other && other > 2 && isBesideColumn }
    // An older latin1 column can hold all of Unicode.
    return own < other && (isBesideColumn || own != 2 || text.type.hasLatin1Bytes)
  }

  /// The type of a user variable that changes during the statement leaves out the default collation.
  private static func order(of text: TypedExpression) -> TextCollation? {
    text.type.folding?.former ?? (width(ofChanging: text) ?? 0 > 0 ? .folded : nil)
  }

  private static func width(ofChanging variable: TypedExpression) -> UInt8? {
    variable.operands(of: "_variable")?.last?.literal?.integerValue.map { UInt8(clamping: $0) }
  }

  /// The largest width of the columns, casts and variables that give these texts their collations.
  func width(of texts: [TypedExpression]) -> UInt8 {
    texts.map { text -> UInt8 in
      guard text.kind == .text else { return 0 }
      if let width = Self.width(ofChanging: text) { return width }
      switch text {
      case .constant: return text.isVariableText ? text.type.collation?.width ?? 0 : 0
      case .call(let call) where call.givesImplicitCollation: return call.type.collation?.width ?? 0
      case .call(let call) where call.givesJSONText: return 0
      case .call(let call) where call.isRoutine: return width(ofDeclared: text)
      case .parameter: return width(ofDeclared: text)
      case .column, .subquery:
        guard text.type.isFolded else { return 0 }
        return typing.declaredType(of: text)?.collation?.width
          ?? literals.source(of: text).map { width(of: $0.query.values(ofColumn: $0.index)) } ?? 0
      case .aggregate(let call): return width(of: call.arguments)
      case .window(let call): return width(of: call.arguments)
      default: return width(of: text.children)
      }
    }.max() ?? 0
  }

  /// A program's variable or result has the default collation unless it names another. MySQL then takes that of the database.
  private func width(ofDeclared text: TypedExpression) -> UInt8 {
    guard let declared = typing.declaredType(of: text)?.collation else { return 0 }
    guard declared == .standard else { return declared.width }
    let schema = planner.session.searchPath.last.flatMap { planner.image.schema(named: $0) }
    return schema.map { planner.image.mysqlCollation(ofSchema: $0.id) } == declared ? declared.width : 0
  }

  /// The width that a user variable takes from a value.
  func assignedWidth(of value: TypedExpression) -> UInt8 {
    guard value.kind == .text, mixed.isRevised else { return 0 }
    if case let own = width(of: [value]), own > 0 { return own }
    let isUUID = value.contains { $0.type.isUUID }
    if value.type.hasLatin1Bytes || value.type == .latin1Literal { return 2 }
    guard !isUUID, literals.isCoercible(value.unwrapped) else { return 0 }
    let isJSON = value.contains { if case .call(let call) = $0 { call.givesJSONText } else { false } }
    if isJSON { return 4 }
    return value.unwrapped.literal.flatMap { analyzer.literalSets.widths[$0] } ?? connectionWidth
  }

  /// A type with that width, for `MySQLValue.forVariable`.
  func assignedType(of value: TypedExpression) -> MySQLType? {
    guard value.kind == .text, mysql?.contains(.assigns) == true else { return nil }
    if isSentAsBytes(value) { return MySQLType(.longblob) }
    guard value.type.isFolded || value.type == .unknown && !value.isNullLiteral,
      case let width = assignedWidth(of: value), width > 0
    else { return nil }
    return MySQLCollation.all.first { $0 != .binary && $0.width == width }.map(MySQLType(.longtext).completed)
  }

  // MARK: SET NAMES binary

  /// Whether a text stands for the bytes that the client has sent. In UTF-8 and ASCII, that makes no difference.
  func isSentAsBytes(_ value: TypedExpression) -> Bool {
    analyzer.literalSets.haveBytes && (value.type == .text || value.type == .unknown) && !value.isNullLiteral
      && value.literal?.textValue?.utf8.allSatisfy { $0 < 0x80 } != true && literals.areBytes
      && literals.isInConnectionCharacterSet(value)
  }

  /// For a type in latin1, such a text has one character for each byte.
  func read(_ value: TypedExpression, as type: SQLType) throws(SQLError) -> TypedExpression {
    guard isSentAsBytes(value), type.hasLatin1Bytes,
      let text = try latin1.text(typing.converted(value, to: .bytea), as: type)
    else { return value }
    // With this collation, it is not read a second time.
    return typing.retyped(text, .text.with(collation: type.collation))
  }

  /// The same for the operands of a comparison or function.
  func besideLatin1(_ values: [TypedExpression]) throws(SQLError) -> [TypedExpression] {
    guard analyzer.literalSets.haveBytes, values.contains(where: \.type.hasLatin1Bytes) else { return values }
    let type = SQLType.text.with(collation: try typing.mysqlCollation(values))
    return try values.map { value throws(SQLError) in try read(value, as: type) }
  }

  /// Whether the columns among these values are in latin1, where all bytes are characters.
  func takeAnyBytes(_ values: [TypedExpression]) -> Bool {
    values.allSatisfy { $0.kind != .text || $0.relations.isEmpty || $0.type.hasLatin1Bytes } && areRevised
      && planner.image.hasLatin1Bytes
  }
}

extension AnalyzerPart {
  var characterSets: CharacterSets { CharacterSets(analyzer: analyzer) }
}
