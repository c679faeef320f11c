import SQLTypes

/// Functions of regular expressions.
enum RegexFunctions {
  static let all: [ScalarFunction] = operators + searches + replacements

  private static let operators: [ScalarFunction] = [
    ScalarFunction("pg_regex", 2) { a, context throws(SQLError) in
      .boolean(try context.regularExpression(a.text(1)).matches(a.text(0)))
    },
    ScalarFunction("pg_regex_nocase", 2) { a, context throws(SQLError) in
      .boolean(try context.regularExpression(a.text(1), flags: "i").matches(a.text(0)))
    },
    ScalarFunction("pg_regexp_like", -1) { a, context throws(SQLError) in
      let flags = a.count > 2 ? a.text(2) : ""
      try refuseGlobal(flags, "regexp_like")
      return .boolean(try context.regularExpression(a.text(1), flags: flags).matches(a.text(0)))
    },
    ScalarFunction("pg_similar_regex", 2) { a, _ throws(SQLError) in
      .text(try SimilarPattern.regularExpression(a.text(0), escape: a.text(1)))
    },
    ScalarFunction("pg_similar_to_escape", -1) { a, _ throws(SQLError) in
      .text(try SimilarPattern.formerExpression(a.text(0), escape: a.count > 1 ? a.text(1) : "\\"))
    },
    ScalarFunction("pg_similar_escape", 2, isStrict: false) { a, _ throws(SQLError) in
      a.isNull(0)
        ? .null : .text(try SimilarPattern.formerExpression(a.text(0), escape: a.isNull(1) ? "\\" : a.text(1)))
    },
  ]

  private static func refuseGlobal(_ flags: String, _ name: String) throws(SQLError) {
    if flags.contains("g") {
      throw SQLError(.invalidParameterValue, "\(name)() does not support the \"global\" option")
    }
  }

  /// The start argument, as an offset.
  private static func start(_ a: SQLiteArguments, _ index: Int) throws(SQLError) -> Int {
    guard a.count > index else { return 0 }
    guard a.integer(index) > 0 else {
      throw SQLError(
        .invalidParameterValue, "invalid value for parameter \"start\": \(a.integer(index))")
    }
    return Int(clamping: a.integer(index)) - 1
  }

  /// An optional integer argument with a minimum.
  private static func option(
    _ a: SQLiteArguments, _ index: Int, _ name: String, minimum: Int64, standard: Int
  ) throws(SQLError) -> Int {
    guard a.count > index else { return standard }
    guard a.integer(index) >= minimum else {
      throw SQLError(.invalidParameterValue, "invalid value for parameter \"\(name)\": \(a.integer(index))")
    }
    return Int(clamping: a.integer(index))
  }

  /// The groups of a match, or the whole match if there are none.
  private static func groups(_ match: [Range<Int>?], _ text: RegexText) -> [String?] {
    (match.count > 1 ? Array(match.dropFirst()) : match).map { $0.map(text.string) }
  }

  /// The first group, or the whole match if there are no groups.
  private static func first(
    _ text: String, _ expression: RegularExpression
  ) throws(SQLError) -> StoredValue {
    let subject = RegexText(text)
    guard let match = try expression.find(in: subject, from: 0) else { return .null }
    return .optional(groups(match, subject)[0])
  }

  private static let searches: [ScalarFunction] = [
    ScalarFunction("pg_substring_regex", 2) { a, context throws(SQLError) in
      try first(a.text(0), context.regularExpression(a.text(1)))
    },
    ScalarFunction("pg_substring_similar", 3) { a, context throws(SQLError) in
      try first(
        a.text(0), context.regularExpression(SimilarPattern.formerSubstringExpression(a.text(1), escape: a.text(2))))
    },
    ScalarFunction("pg_regexp_match", -1) { a, context throws(SQLError) in
      let flags = a.count > 2 ? a.text(2) : ""
      try refuseGlobal(flags, "regexp_match")
      let subject = RegexText(a.text(0))
      guard let match = try context.regularExpression(a.text(1), flags: flags).find(in: subject, from: 0) else {
        return .null
      }
      return .text(ArrayText.text(groups(match, subject)))
    },
    // The arrays of all matches as texts, or of the first match without the flag `g`.
    ScalarFunction("pg_regexp_matches", -1) { a, context throws(SQLError) in
      let flags = a.count > 2 ? a.text(2) : ""
      let subject = RegexText(a.text(0))
      let expression = try context.regularExpression(a.text(1), flags: String(flags.filter { $0 != "g" }))
      guard flags.contains("g") else {
        guard let match = try expression.find(in: subject, from: 0) else { return .text("{}") }
        return .text(ArrayText.text([ArrayText.text(groups(match, subject))]))
      }
      let all = try expression.findAll(in: subject, from: 0)
      return .text(ArrayText.text(all.map { ArrayText.text(groups($0, subject)) }))
    },
    ScalarFunction("pg_regexp_count", -1) { a, context throws(SQLError) in
      let start = try start(a, 2)
      let flags = a.count > 3 ? a.text(3) : ""
      try refuseGlobal(flags, "regexp_count")
      let expression = try context.regularExpression(a.text(1), flags: flags)
      return .int(try expression.findAll(in: RegexText(a.text(0)), from: start).count)
    },
    ScalarFunction("pg_regexp_substr", -1) { a, context throws(SQLError) in
      let start = try start(a, 2)
      let wanted = try option(a, 3, "n", minimum: 1, standard: 1)
      let flags = a.count > 4 ? a.text(4) : ""
      try refuseGlobal(flags, "regexp_substr")
      let group = try option(a, 5, "subexpr", minimum: 0, standard: 0)
      let subject = RegexText(a.text(0))
      let matches = try context.regularExpression(a.text(1), flags: flags).findAll(
        in: subject, from: start, limit: wanted)
      guard matches.count == wanted, group < matches[wanted - 1].count else { return .null }
      return .optional(matches[wanted - 1][group].map(subject.string))
    },
    ScalarFunction("pg_regexp_instr", -1) { a, context throws(SQLError) in
      let start = try start(a, 2)
      let wanted = try option(a, 3, "n", minimum: 1, standard: 1)
      let end = try option(a, 4, "endoption", minimum: 0, standard: 0)
      if end > 1 { throw SQLError(.invalidParameterValue, "invalid value for parameter \"endoption\": \(end)") }
      let flags = a.count > 5 ? a.text(5) : ""
      try refuseGlobal(flags, "regexp_instr")
      let group = try option(a, 6, "subexpr", minimum: 0, standard: 0)
      let matches = try context.regularExpression(a.text(1), flags: flags).findAll(
        in: RegexText(a.text(0)), from: start, limit: wanted)
      guard matches.count == wanted, group < matches[wanted - 1].count, let range = matches[wanted - 1][group] else {
        return .int(0)
      }
      return .int((end == 1 ? range.upperBound : range.lowerBound) + 1)
    },
    ScalarFunction("pg_regexp_split_to_array", -1) { a, context throws(SQLError) in
      let flags = a.count > 2 ? a.text(2) : ""
      try refuseGlobal(flags, "regexp_split_to_array")
      let pieces = try context.regularExpression(a.text(1), flags: flags).split(a.text(0))
      return .text(ArrayText.text(pieces))
    },
  ]

  /// `regexp_replace(text, pattern, replacement [, flags | start [, n [, flags]]])`.
  private static let replacements: [ScalarFunction] = [
    ScalarFunction("pg_regexp_replace", -1) { a, context throws(SQLError) in
      let flags = a.count > 3 ? a.text(3) : ""
      let expression = try context.regularExpression(a.text(1), flags: flags)
      return .text(
        try expression.replace(
          a.text(0), with: a.text(2), occurrence: flags.contains("g") ? 0 : 1, admit: MemoryBudget.admit))
    },
    ScalarFunction("pg_regexp_replace_from", -1) { a, context throws(SQLError) in
      let start = try start(a, 3)
      let occurrence = try option(a, 4, "n", minimum: 0, standard: 1)
      let flags = a.count > 5 ? a.text(5) : ""
      let expression = try context.regularExpression(a.text(1), flags: flags)
      return .text(
        try expression.replace(
          a.text(0), with: a.text(2), from: start, occurrence: occurrence, admit: MemoryBudget.admit))
    },
  ]
}
