import Metadata
import MySQLValues
import SQLTree
import SQLTypes
import TabletSQL

extension TypedExpression {
  /// Whether equal arguments always give the same value.
  package var isImmutable: Bool {
    !contains { part in
      switch part {
      case .nextValue: true
      case .call(let call): call.signature.volatility != .immutable
      default: false
      }
    }
  }

  /// The window functions of its own query.
  package var windows: [WindowCall] { if case .window(let call) = self { [call] } else { children.flatMap(\.windows) } }

  package var isColumn: Bool { if case .column = self { true } else { false } }

  package var isVolatileRoutine: Bool {
    if case .call(let call) = self { call.isRoutine && call.signature.volatility == .volatile } else { false }
  }

  /// Whether it may change a setting or a variable.
  package var mayChangeSession: Bool {
    contains { part in
      guard case .call(let call) = part else { return false }
      return part.isVolatileRoutine || ["set_config", "_assign"].contains(call.signature.name)
    }
  }

  package var hasWindow: Bool {
    contains(intoQueries: false) { if case .window = $0 { true } else { false } }
  }

  /// Whether it is the same for each row, so that sorting by it has no effect.
  package var isRowIndependent: Bool {
    switch self {
    case .constant, .parameter: true
    default: false
    }
  }
}

extension TypedExpression.AggregateCall {
  /// `count(*)`.
  package static var countOfRows: Self {
    let parts = AggregateParts(partial: .inline("count(*)"), combine: .sqlite("pg_combine_count"))
    let count = FunctionSignature(
      kind: .aggregate, name: "count", argumentTypes: [], resultType: .int8, implementation: parts.partial, parts: parts
    )
    return Self(signature: count, arguments: [], isStar: true, isDistinct: false, orderBy: [], type: .int8)
  }
}

extension TypedExpression.Call {
  package var isRoutine: Bool {
    if case .inline(let text) = signature.implementation { text.hasPrefix("pg_routine(") } else { false }
  }
}
