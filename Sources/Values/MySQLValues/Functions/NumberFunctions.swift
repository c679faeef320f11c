import SQLTypes

/// The functions of numbers that begin at feature level 29.
enum NumberFunctions {
  static let all =
    conversions + notations
    + MySQLFunction.table("cot f>f mysql_call('_finite\(MySQLFunction.revisedSuffix)', pg_float8_cot($1))")

  private static func finite(_ value: Double) throws(SQLError) -> StoredValue {
    guard value.isFinite else { throw SQLError(.numericValueOutOfRange, "DOUBLE value is out of range") }
    return .float(value)
  }

  /// The integer with which a text begins, as 64 bits.
  private static func leadingBits(_ text: String, radix: Int = 10, isSigned: Bool = false) -> UInt64 {
    var rest = text.drop(while: \.isWhitespace)
    let isNegative = rest.first == "-"
    if isNegative || rest.first == "+" { rest.removeFirst() }
    let magnitude = UInt64("0" + rest.prefix { Int(String($0), radix: radix) != nil }, radix: radix)
    guard isSigned else { return magnitude.map { isNegative ? 0 &- $0 : $0 } ?? .max }
    return isNegative ? 0 &- min(magnitude ?? .max, 1 << 63) : min(magnitude ?? .max, 1 << 63 - 1)
  }

  private static let conversions: [MySQLFunction] = [
    // A text has no fraction or exponent here, and a double is rounded to the even integer.
    MySQLFunction("_integer", "v>i") { a in
      if case .real(let real) = a[0] {
        return .integer(Int64(exactly: real.rounded(.toNearestOrEven)) ?? (real < 0 ? .min : .max))
      }
      return .integer(Int64(bitPattern: leadingBits(a.value(0).text(a.context), isSigned: true)))
    },
    // CAST of a text to SIGNED or UNSIGNED.
    MySQLFunction("_text_bits", "t>i") { a in
      let isNegative = a.text(0).drop(while: \.isWhitespace).first == "-"
      return .integer(Int64(bitPattern: leadingBits(a.text(0), isSigned: isNegative)))
    },
    MySQLFunction("_not_negative", "n>u") { a in .text(String(a.decimal(0).isNegative ? 0 : a.bits(0))) },
    MySQLFunction("interval", "ff*f>i", acceptsNull: true) { a in
      StoredValue(
        a[0].isNull ? -1 : a.values.indices.dropFirst().prefix { a[$0].isNull || a.double($0) <= a.double(0) }.count)
    },
    MySQLFunction("_finite", "f>f") { a throws(SQLError) in try finite(a.double(0)) },
    MySQLFunction("degrees", "f>f") { a throws(SQLError) in try finite(a.double(0) * (180 / .pi)) },
    MySQLFunction("radians", "f>f") { a in .float(a.double(0) * (.pi / 180)) },
    MySQLFunction.bitwise("_<<") { $0 << UInt32(truncatingIfNeeded: $1) },
    MySQLFunction.bitwise("_>>") { $0 >> UInt32(truncatingIfNeeded: $1) },
  ]

  /// A negative base means that the number has a sign.
  private static func converted(_ text: String, from: Int, to: Int) -> StoredValue {
    guard !text.isEmpty, (2...36).contains(abs(from)), (2...36).contains(abs(to)) else { return .null }
    let bits = leadingBits(text, radix: abs(from), isSigned: from < 0)
    return .text(
      to < 0 ? String(Int64(bitPattern: bits), radix: -to, uppercase: true) : String(bits, radix: to, uppercase: true))
  }

  /// Each line has what stands between groups of digits, what precedes the fraction, and locales.
  private static let separators = """
    ,|.|en_us en_gb en_au en_ca en_in en_nz en_ph en_za en_zw ja_jp ko_kr zh_cn zh_hk zh_tw gu_in he_il hi_in ms_my ta_in
    ,|.|te_in th_th ur_pk es_do es_gt es_hn es_mx es_ni es_pa es_pe es_pr es_sv es_us ar_ae ar_bh ar_dz ar_eg ar_in ar_iq
    ,|.|ar_jo ar_kw ar_lb ar_ly ar_ma ar_om ar_qa ar_sd ar_sy ar_tn ar_ye
    .|,|de_de de_be de_lu es_es es_ar es_bo es_cl es_co es_ec es_py es_uy es_ve be_by da_dk fo_fo hu_hu id_id is_is lt_lt
    .|,|mn_mn nb_no no_no ro_ro ru_ua sq_al tr_tr uk_ua vi_vn
    |,|fr_fr fr_be fr_ca fr_ch fr_lu ca_es de_at el_gr eu_es gl_es hr_hr it_it nl_be nl_nl pl_pl pt_br pt_pt sl_si
     |,|cs_cz es_cr et_ee fi_fi ka_ge lv_lv mk_mk ru_ru sk_sk sv_fi sv_se
    '|,|it_ch rm_ch
    '|.|de_ch
    |.|ar_sa sr_rs
    """.split(separator: "\n").reduce(into: [String: (String, String)]()) { table, line in
      let fields = line.split(separator: "|", omittingEmptySubsequences: false).map(String.init)
      for locale in fields[2].split(separator: " ") { table[String(locale)] = (fields[0], fields[1]) }
    }

  private static let notations: [MySQLFunction] = [
    MySQLFunction("conv", "tii>t") { a in converted(a.text(0), from: a.wrapped(1), to: a.wrapped(2)) },
    // HEX of a decimal or double, from feature level 29 on. All bits are set if it is out of range.
    MySQLFunction("_hex_of_fraction", "n>t") { a in
      .text(String(a.double(0) <= -0x1p63 ? .max : a.bits(0), radix: 16, uppercase: true))
    },
    MySQLFunction("bin", "t>t") { a in converted(a.text(0), from: 10, to: 2) },
    MySQLFunction("oct", "t>t") { a in converted(a.text(0), from: 10, to: 8) },
    MySQLFunction("format", "vi|t>t", acceptsNull: true) { a throws(SQLError) in
      if a[0].isNull || a[3].isNull { return .null }
      guard let (group, point) = separators[a[4].textValue?.lowercased() ?? "en_us"] else {
        throw SQLError(.featureNotSupported, "The locale '\(a.text(4))' is not supported")
      }
      var value = a.value(0)
      let scale = min(38, max(0, a.wrapped(3)))
      if [.double, .text].contains(MySQLValue.Kind(value.type)) {
        let arguments = [.float(value.double(a.context)), StoredValue(scale), .integer(0)]
        value = MySQLValue(try MySQLFunction.call("_round_double", arguments, a.context), .float8)
      }
      let number = value.decimal(a.context).value.rounded(toScale: scale)
      let parts = number.absolute().text.split(separator: ".").map(String.init)
      var digits = Array(parts[0])
      let width = ["en_in", "ta_in", "te_in"].contains(a.text(4).lowercased()) ? 2 : 3
      for place in stride(from: digits.count - 3, to: 0, by: -width) { digits.insert(contentsOf: group, at: place) }
      return .text((number.isNegative ? "-" : "") + ([String(digits)] + parts.dropFirst()).joined(separator: point))
    },
  ]
}
