import SQLTypes

/// Lawrence Philips's Metaphone, in the variant that PostgreSQL has.
package enum Metaphone {
  private static let maximumBytes = 255

  package static func code(_ text: String, length: Int) throws(SQLError) -> String {
    guard !text.isEmpty else { return "" }
    guard max(text.utf8.count, length) <= maximumBytes else {
      let subject = text.utf8.count > maximumBytes ? "argument" : "output"
      throw SQLError(.invalidParameterValue, "\(subject) exceeds the maximum length of \(maximumBytes) bytes")
    }
    guard length > 0 else { throw SQLError(SQLState(rawValue: "2200F"), "output cannot be empty string") }
    return rules.code(Array(text.utf8.map(\.capital).drop { !$0.isCapital }), length: length)
  }

  /// A repeated consonant other than C is silent.
  private static let repeats = "BDFGHJKLMNPQRSTVWXYZ".map { "\($0) -1:\($0) > -\n" }.joined()

  private static let rules = SoundRules(
    vowels: "AEIOU",
    repeats + """
      AE,E -1:^ > E
      A -1:^ > A
      I -1:^ > I
      O -1:^ > O
      U -1:^ > U
      GN,KN,PN -1:^ > N
      WH -1:^ > H
      WR -1:^ > R
      X -1:^ > S
      B !-1:M > B
      CI 2:A > X
      C 1:E,I,Y -1:S > -
      C 1:E,I,Y > S
      CH !2:R !-1:S > X
      CH,C > K
      DG 2:E,I,Y > J
      D > T
      F,V > F
      GH !-3:B,D,H !-4:H > F
      G 1:H,NED > -
      G 1:N !2:A,B,C,D,E,F,G,H,I,J,K,L,M,N,O,P,Q,R,S,T,U,V,W,X,Y,Z > -
      G 1:E,I,Y > J
      G,Q > K
      H 1:@ !-1:C,G,P,S,T > H
      J > J
      K !-1:C > K
      L > L
      M > M
      N > N
      PH > F
      P > P
      R > R
      S,T 1:IO,IA > X
      SH > X
      SCH 3:W > X
      S,Z > S
      TH > 0
      T > T
      W 1:@ > W
      X > KS
      Y 1:@ > Y
      """)
}
