/// Sums, differences and products of numerics, in postfix order, packed into one integer. One call computes them all, so no
/// value between them becomes a text. The integer is the call's first argument; the operands follow.
package struct NumericFormula: Sendable {
  package enum Step: Int64, Sendable { case operand = 1, add, subtract, multiply }

  /// The function that returns a formula's value. Sums and averages of numerics take a formula too.
  package static let functionName = "pg_numeric_formula"
  /// With the operations between them, their steps fill 63 bits.
  package static let maximumOperands = 11

  /// Three bits for each step, the first step in the lowest.
  package private(set) var packed: Int64

  package init(packed: Int64) { self.packed = packed }

  package init(_ steps: [Step]) { packed = steps.reversed().reduce(0) { $0 << 3 | $1.rawValue } }

  /// Removes the first step; nil after the last.
  @inline(__always)
  package mutating func next() -> Step? {
    defer { packed = Int64(UInt64(bitPattern: packed) >> 3) }
    return Step(rawValue: packed & 7)
  }
}
