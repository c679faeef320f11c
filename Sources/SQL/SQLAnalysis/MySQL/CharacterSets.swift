import Metadata
import MySQLValues
import SQLTypes

/// Finds the character sets of MySQL's texts, which their orders do not tell. A width is a `MySQLCollation.width`, or 0 if unknown.
struct CharacterSets: AnalyzerPart {
  /// What a statement says about its literals. Their types cannot hold it, because literals take the types of other values.
  typealias LiteralWidths = [StoredValue: UInt8]

  let analyzer: Analyzer
  private var literals: Literals { analyzer.literals }

  /// False in older stored expressions.
  var areRevised: Bool { analyzer.context.expressionLevel ?? .max >= StoredGeneration.characterSets }

  /// An older program may not have kept its `collation_connection`.
  var connectionWidth: UInt8 {
    if let program = planner.session.variables, program.collation == nil, analyzer.context.viewCollation == nil {
      return 0
    }
    return CharacterSetCalls(analyzer: analyzer).connection.width
  }

  /// A column, cast or variable loses its collation beside another one of a wider character set.
  /// A stored function's result loses its collation beside any of them.
  func withoutNarrower(_ texts: [TypedExpression]) -> [TypedExpression] {
    guard texts.count > 1, let order = texts.first(where: \.type.isFolded)?.type.folding?.former,
      texts.contains(where: { Self.order(of: $0) ?? order != order }), mixed.isRevised,
      !texts.contains(where: \.hasExplicitCollation)
    else { return texts }
    let rivals = texts.filter { Self.order(of: $0) != nil && !literals.isCoercible($0) }
      .map { ($0, width(of: [$0], countsResults: false)) }
    return texts.filter { text in
      let own = width(of: [text], countsResults: false)
      if own == 0, width(of: [text]) > 0 {
        return !rivals.contains { $0.1 > 0 && !literals.isInConnectionCharacterSet($0.0) }
      }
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
    // Where MySQL refuses the mix with a program's variable, the column keeps its collation and its index.
    if own == other { return isBesideColumn && text.relations.isEmpty && Self.order(of: text) != .padded }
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
  ///
  /// - Parameter countsResults: whether the results of stored functions count too.
  func width(of texts: [TypedExpression], countsResults: Bool = true) -> UInt8 {
    texts.map { text -> UInt8 in
      guard text.kind == .text else { return 0 }
      if let width = Self.width(ofChanging: text) { return width }
      switch text {
      case .constant: return text.isVariableText ? text.type.collation?.width ?? 0 : 0
      case .call(let call) where call.givesImplicitCollation: return call.type.collation?.width ?? 0
      case .call(let call) where call.givesJSONText: return 0
      case .call(let call) where call.isRoutine: return countsResults ? call.type.collation?.width ?? 0 : 0
      case .call(let call) where call.isEncoder && areRevised: return 1
      case .parameter:
        let isKnown = planner.session.variables?.hasDatabaseCollation == true
        return Self.width(ofDeclared: typing.declaredType(of: text), hasDatabaseCollation: isKnown)
      case .column, .subquery:
        guard text.type.isFolded else { return 0 }
        return typing.declaredType(of: text)?.collation?.width
          ?? literals.source(of: text).map { width(of: $0.query.values(ofColumn: $0.index)) } ?? 0
      case .aggregate(let call): return width(of: call.arguments, countsResults: countsResults)
      case .window(let call): return width(of: call.arguments, countsResults: countsResults)
      default: return width(of: text.children, countsResults: countsResults)
      }
    }.max() ?? 0
  }

  /// That of a program's variable or result. In an older program, the default collation can stand for that of any database.
  static func width(ofDeclared type: MySQLType?, hasDatabaseCollation: Bool) -> UInt8 {
    type?.collation == .standard && !hasDatabaseCollation ? 0 : type?.collation?.width ?? 0
  }

  /// The width that a user variable takes from a value.
  func assignedWidth(of value: TypedExpression) -> UInt8 {
    guard value.kind == .text, mixed.isRevised else { return 0 }
    if case let own = width(of: [value]), own > 0 {
      return own == 1 && literals.isInConnectionCharacterSet(value) ? connectionWidth : own
    }
    // In a program, USER() and system variables are parameters.
    let isFromServer = value.contains { $0.type.collation?.width == 3 }
    if isFromServer { return 3 }
    // MariaDB prints a UUID in latin1.
    let hasUUID = value.contains { $0.type.isUUID }
    if hasUUID || value.type.hasLatin1Bytes || value.type == .latin1Literal { return 2 }
    guard literals.isCoercible(value.unwrapped) else { return 0 }
    let isJSON = value.contains { if case .call(let call) = $0 { call.givesJSONText } else { false } }
    if isJSON { return 4 }
    return value.unwrapped.literal.flatMap { analyzer.notes.literalWidths[$0] } ?? connectionWidth
  }

  /// A type with that width, for `MySQLValue.forVariable`.
  func assignedType(of value: TypedExpression) -> MySQLType? {
    guard value.kind == .text, mysql?.contains(.assigns) == true else { return nil }
    guard value.type.isFolded || value.type == .unknown && !value.isNullLiteral,
      case let width = assignedWidth(of: value), width > 0
    else { return nil }
    return MySQLCollation.all.first { $0 != .binary && $0.width == width }.map(MySQLType(.longtext).completed)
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
