import SQLTypes

/// Values of domains and composite types.
enum RecordFunctions {
  static let all: [ScalarFunction] = [
    // (value, domain, whether it refuses NULL [, condition, constraint]…): the value, if it meets all conditions.
    ScalarFunction("pg_domain", -1, isStrict: false) { a, _ throws(SQLError) in
      let domain = a.text(1)
      if a.integer(2) != 0, a.isNull(0) {
        throw SQLError(.notNullViolation, "domain \(domain) does not allow null values", dataType: domain)
      }
      for index in stride(from: 3, to: a.count - 1, by: 2) where !a.isNull(index) && a.integer(index) == 0 {
        let constraint = a.text(index + 1)
        throw SQLError(
          .checkViolation, "value for domain \(domain) violates check constraint \"\(constraint)\"",
          constraint: constraint, dataType: domain)
      }
      return a[0]
    },
    // Each field is preceded by its type.
    ScalarFunction("pg_record_make", -1, isStrict: false) { a, context throws(SQLError) in
      let storing = context.elements
      return .text(RecordText.text(a.typed().map { CompositeForm.text(ofField: $0.value, $0.type, storing: storing) }))
    },
    // (type, value): see `Spellings.bounds`.
    ScalarFunction("pg_spellings_start", 2) { a, _ in Spellings.bounds(of: a[1], as: a.type(0)).start },
    ScalarFunction("pg_spellings_end", 2) { a, _ in Spellings.bounds(of: a[1], as: a.type(0)).end },
    // One record with the fields of several.
    ScalarFunction("pg_record_join", -1) { a, _ in
      let parts = (0..<a.count).map { String(a.text($0).unicodeScalars.dropFirst().dropLast()) }
      return .text("(" + parts.joined(separator: ",") + ")")
    },
    // (record, place from 0): the field's stored text.
    ScalarFunction("pg_record_field", 2) { a, _ throws(SQLError) in
      let fields = try RecordText.parse(a.text(0))
      let place = Int(a.integer(1))
      return place < fields.count ? .optional(fields[place]) : .null
    },
  ]
}
