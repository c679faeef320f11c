import Metadata
import SQLTypes

/// What conditions say about the keys of partitions, pieces or entries, in a form that the compute node binds to parameters.
package struct KeyRanges: Sendable {
  package enum Comparison: Sendable { case less, lessOrEqual, greater, greaterOrEqual }

  /// An `expression` among its values may return several columns, each of which is a value.
  package enum Test: Sendable {
    case equal(PlanParameter)
    case among([PlanParameter])
    /// Equal to an element of this array.
    case element(PlanParameter, ElementForm)
    case compare(Comparison, PlanParameter)
    case isNull

    package var isEquality: Bool {
      switch self {
      case .equal, .among, .element: true
      case .compare, .isNull: false
      }
    }

    var operands: [PlanParameter] {
      switch self {
      case .equal(let value), .element(let value, _), .compare(_, let value): [value]
      case .among(let values): values
      case .isNull: []
      }
    }

    var hasOneValue: Bool {
      switch self {
      case .equal, .isNull: true
      case .among, .element, .compare: false
      }
    }
  }

  package struct Condition: Sendable {
    /// The place of the column or of the index's part, from 0.
    package var column: Int
    /// Its values are stored like the key.
    package var test: Test
    /// It holds only if this is true: see `KeyCondition.tests`.
    package var premise: PlanParameter?

    package init(column: Int, test: Test, premise: PlanParameter? = nil) {
      (self.column, self.test, self.premise) = (column, test, premise)
    }
  }

  /// How the texts of an array's elements become stored values.
  package enum ElementForm: Sendable {
    case integer, text, uuid, bytes
    /// A plain UUID for a key of `SQLType.mysqlUUID`.
    case convertedUUID

    /// The elements of a longer array probably lead to every partition.
    private static let maximumBytes = 16 << 10

    package init?(_ type: SQLType) {
      switch type.oid {
      case SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid, SQLType.xid8.oid: self = .integer
      case SQLType.text.oid, SQLType.varchar.oid: self = .text
      case SQLType.uuid.oid: self = .uuid
      case SQLType.mysqlUUID.oid: self = .bytes
      default: return nil
      }
    }

    /// The elements other than NULL; nil if they are unknown.
    func elements(of array: StoredValue?) -> [StoredValue]? {
      guard let text = array?.textValue, text.utf8.count <= Self.maximumBytes,
        let texts = try? ArrayText.parse(text).texts.compactMap(\.self)
      else { return nil }
      let values = texts.compactMap { text -> StoredValue? in
        switch self {
        case .integer: Int64(text).map(StoredValue.integer)
        case .text: .text(text)
        case .uuid: (try? ByteaText.parseUUID(text)).map(StoredValue.blob)
        case .convertedUUID: try? TypeInput.parse(text, as: .mysqlUUID, context: .standard)
        case .bytes: try? TypeInput.parse(text, as: .bytea, context: .standard)
        }
      }
      return values.count == texts.count ? values : nil
    }
  }

  /// What one alternative says about a row's keys.
  struct Known {
    /// The possible values; null stands for IS NULL.
    var values: [Int: [StoredValue]] = [:]
    var bounds: [Int: [(Comparison, StoredValue)]] = [:]

    /// Keeps the values in both lists. Equal values of types other than integers may differ in form, so for these it keeps
    /// the shorter list.
    fileprivate mutating func narrow(_ column: Int, to present: [StoredValue]) {
      guard let earlier = values.updateValue(present, forKey: column) else { return }
      if (earlier + present).allSatisfy({ $0.integerValue != nil }) {
        values[column] = present.filter(earlier.contains)
      } else if earlier.count < present.count {
        values[column] = earlier
      }
    }
  }

  /// Each row meets all conditions of at least one alternative.
  package var alternatives: [[Condition]] = [[]]
  package var evaluate: Evaluate?
  var sessionValues: SessionValues = [:]

  package init(alternatives: [[Condition]] = [[]], evaluate: Evaluate? = nil) {
    (self.alternatives, self.evaluate) = (alternatives, evaluate)
  }

  package var hasPremises: Bool { alternatives.joined().contains { $0.premise != nil } }

  /// Whether each alternative has such a test for the key.
  package func tests(_ column: Int, by isWanted: (Test) -> Bool) -> Bool {
    alternatives.allSatisfy { $0.contains { $0.column == column && isWanted($0.test) } }
  }

  /// Whether the conditions leave each of these keys one value.
  package func fixes(_ columns: some Sequence<Int>) -> Bool {
    alternatives.count == 1 && columns.allSatisfy { tests($0, by: \.hasOneValue) }
  }

  /// The alternatives that a row can meet. `parameters` are the values of $1, $2 …
  func known(_ parameters: [StoredValue]) -> [Known] { alternatives.compactMap { known($0, parameters) } }

  func holds(_ premise: PlanParameter?, _ parameters: [StoredValue]) -> Bool {
    premise.map { value($0, parameters) == .boolean(true) } ?? true
  }

  /// nil if a condition compares with null. A value that cannot be computed excludes nothing.
  private func known(_ conditions: [Condition], _ parameters: [StoredValue]) -> Known? {
    var known = Known()
    for condition in conditions where holds(condition.premise, parameters) {
      var candidates: [StoredValue]?
      switch condition.test {
      case .isNull: known.values[condition.column] = [.null]
      case .equal(let given): candidates = values([given], parameters)
      case .among(let given): candidates = values(given, parameters)
      case .element(let array, let form): candidates = form.elements(of: value(array, parameters))
      case .compare(let comparison, let given):
        guard let value = value(given, parameters) else { continue }
        if value.isNull { return nil }
        known.bounds[condition.column, default: []].append((comparison, value))
      }
      guard let present = candidates?.filter({ !$0.isNull }) else { continue }
      if present.isEmpty { return nil }
      known.narrow(condition.column, to: present)
    }
    return known
  }

  func value(_ given: PlanParameter, _ parameters: [StoredValue]) -> StoredValue? {
    switch given {
    case .constant(let value): value
    case .parameter(let number): number >= 1 && number <= parameters.count ? parameters[number - 1] : nil
    case .mysqlCall("_uuid", let plain): value(plain[0], parameters)?.convertingUUID(to: .mysqlUUID)
    case .mysqlCall("rtrim", let padded): value(padded[0], parameters).map { KeyOrder.normalized($0, .bpchar) }
    case .expression: values([given], parameters)?.first
    case .mysqlCall, .nextValue: nil
    }
  }

  private func values(_ given: [PlanParameter], _ parameters: [StoredValue]) -> [StoredValue]? {
    guard case .expression(let row)? = given.first, given.count == 1 else {
      let found = given.compactMap { value($0, parameters) }
      return found.count == given.count ? found : nil
    }
    if row.needsSession { return sessionValues[row].map { [$0] } }
    // After an error all pieces are asked, and they report it if a row leads to it.
    return values(row.parameters, parameters).flatMap { try? evaluate?("SELECT " + row.sql, $0) }
  }
}
