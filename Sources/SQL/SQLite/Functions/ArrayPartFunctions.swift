import SQLTypes

/// Slices of arrays, and values with another part. A bound that is not given is the text `''`.
enum ArrayPartFunctions {
  static let all: [ScalarFunction] = [
    // (array [, lower, upper]…)
    ScalarFunction("pg_array_slice", -1) { a, _ throws(SQLError) in
      .text(ArrayText.text(try a.array(0).slice(bounds(a, from: 1))))
    },
    // (element type, array, element, subscript…)
    ScalarFunction("pg_array_set", -1, isStrict: false) { a, context throws(SQLError) in
      var subscripts: [Int] = []
      for index in 3..<max(3, a.count) { subscripts.append(try subscriptValue(a, index)) }
      let text = TypeOutput.text(a[2], as: a.type(0), context: context.elements)
      return .text(ArrayText.text(try old(a, 1).assigning(text, at: subscripts)))
    },
    // (array, source [, lower, upper]…)
    ScalarFunction("pg_array_set_slice", -1, isStrict: false) { a, _ throws(SQLError) in
      // As in PostgreSQL, there is nothing to assign.
      if a.isNull(1) { return a[0] }
      for index in 2..<max(2, a.count) where a.isNull(index) { _ = try subscriptValue(a, index) }
      return .text(ArrayText.text(try old(a, 0).assigning(a.array(1), to: bounds(a, from: 2))))
    },
    // (document, path, value)
    ScalarFunction("pg_jsonb_assign", 3) { a, _ throws(SQLError) in
      .text(try a.json(0).assigning(a.json(2), at: a.array(1).texts[...]).text)
    },
    // (record, place from 0, number of fields, type, value)
    ScalarFunction("pg_record_set", 5, isStrict: false) { a, context throws(SQLError) in
      var fields = a.isNull(0) ? [] : try RecordText.parse(a.text(0))
      while fields.count < a.integer(2) { fields.append(nil) }
      fields[Int(a.integer(1))] = CompositeForm.text(ofField: a[4], a.type(3), storing: context.elements)
      return .text(RecordText.text(fields))
    },
  ]

  private static func old(_ a: SQLiteArguments, _ index: Int) throws(SQLError) -> ArrayText.Elements {
    a.isNull(index) ? ArrayText.Elements([]) : try a.array(index)
  }

  private static func subscriptValue(_ a: SQLiteArguments, _ index: Int) throws(SQLError) -> Int {
    if a.isNull(index) {
      throw SQLError(.nullValueNotAllowed, "array subscript in assignment must not be null")
    }
    return Int(a.integer(index))
  }

  private static func bounds(_ a: SQLiteArguments, from first: Int) -> [ArrayText.Elements.Bounds] {
    func bound(_ index: Int) -> Int? { a[index] == .text("") ? nil : Int(a.integer(index)) }
    return stride(from: first, to: a.count - 1, by: 2).map { (bound($0), bound($0 + 1)) }
  }
}
