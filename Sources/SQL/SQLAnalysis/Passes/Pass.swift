import SQLTypes

/// A step after names and types are resolved, which turns one construct into plain queries. Unlike a `Rule`, it is not optional.
/// It knows nothing of the statement's text or scopes.
protocol Pass {
  var rangeTable: RangeTable { get set }
  init(rangeTable: RangeTable)
}

extension RangeTable {
  /// Lends itself to a pass.
  mutating func run<Step: Pass, Result>(_ pass: Step.Type, _ body: (inout Step) throws(SQLError) -> Result)
    throws(SQLError)
    -> Result
  {
    var step = Step(rangeTable: exchange(&self, with: RangeTable()))
    defer { self = step.rangeTable }
    return try body(&step)
  }
}
