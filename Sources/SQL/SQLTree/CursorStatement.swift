/// A statement about a cursor of SQL.
package enum CursorStatement: Sendable, Hashable {
  case declare(Declaration)
  /// PL/pgSQL's `OPEN name FOR EXECUTE 'EXECUTE statement (arguments)'`.
  case open(name: String, statement: String, arguments: [Expression], isScroll: Bool?)
  /// FETCH, or MOVE, which returns no rows.
  case fetch(name: String, Direction, isMove: Bool)
  /// nil: all.
  case close(name: String?)

  /// DECLARE name CURSOR FOR query.
  package struct Declaration: Sendable, Hashable {
    package var name: String
    package var query: SelectStatement
    /// SCROLL or NO SCROLL; nil if neither is given.
    package var isScroll: Bool?
    /// WITH HOLD.
    package var isHeld: Bool
    package var isBinary: Bool
    package init(
      name: String, query: SelectStatement, isScroll: Bool? = nil, isHeld: Bool = false, isBinary: Bool = false
    ) {
      self.name = name
      self.query = query
      self.isScroll = isScroll
      self.isHeld = isHeld
      self.isBinary = isBinary
    }
  }

  /// Which rows FETCH returns. A count of `Int64.max` is ALL; 0 is the current row.
  package enum Direction: Sendable, Hashable {
    case forward(Int64), backward(Int64), absolute(Int64), relative(Int64)
  }
}
