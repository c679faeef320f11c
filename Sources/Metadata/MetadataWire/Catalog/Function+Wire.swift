import Metadata
import ProtocolMetadata
import SQLTypes

extension FunctionEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .created(let function): .functionCreated(function.wire)
    case .replaced(let function): .functionReplaced(function.wire)
    case .dropped(let id): .functionDropped(.with { $0.functionID = id.rawValue })
    }
  }

}

extension FunctionCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .create(let function, let orReplace):
      .createFunction(
        .with {
          $0.function = function.wire
          $0.orReplace = orReplace
        })
    case .alter(let function): .alterFunction(function.wire)
    case .drop(let ids, let isCascade):
      .dropFunctions(.with { ($0.ids, $0.cascade) = (ids.map(\.rawValue), isCascade) })
    }
  }

}

extension FunctionDefinition {
  var wire: Kunlog_Metadata_V1_Function {
    .with {
      $0.id = id.rawValue
      $0.schemaID = schemaID.rawValue
      $0.name = name
      $0.ownerID = ownerID.rawValue
      $0.arguments = arguments.map { argument in
        .with {
          $0.name = argument.name
          $0.type = argument.type.wire
          if argument.mode != .in { $0.mode = argument.mode.rawValue }
          if let defaultExpression = argument.defaultExpression { $0.defaultExpression = defaultExpression }
        }
      }
      if let result { $0.result = result.wire }
      $0.returnsSet = returnsSet
      switch volatility {
      case .immutable: $0.volatility = .immutable
      case .stable: $0.volatility = .stable
      case .volatile: $0.volatility = .volatile
      }
      $0.strict = isStrict
      $0.body = body
      $0.traits = traits.sorted { $0 < $1 }.map { trait in .with { ($0.name, $0.value) = trait } }
    }
  }

  init(wire: Kunlog_Metadata_V1_Function) throws(WireError) {
    let volatility: Volatility
    switch wire.volatility {
    case .immutable: volatility = .immutable
    case .stable: volatility = .stable
    case .volatile: volatility = .volatile
    case .unspecified, .UNRECOGNIZED: throw .malformed("volatility \(wire.volatility.rawValue)")
    }
    self.init(
      id: ObjectID(rawValue: wire.id), schemaID: ObjectID(rawValue: wire.schemaID), name: wire.name,
      ownerID: ObjectID(rawValue: wire.ownerID),
      arguments: wire.arguments.map {
        Argument(
          name: $0.name, type: SQLType(wire: $0.type),
          defaultExpression: $0.hasDefaultExpression ? $0.defaultExpression : nil)
      }, result: wire.hasResult ? SQLType(wire: wire.result) : nil, returnsSet: wire.returnsSet,
      volatility: volatility, isStrict: wire.strict, body: wire.body)
    traits = Dictionary(wire.traits.map { ($0.name, $0.value) }) { $1 }
    for (place, argument) in wire.arguments.enumerated() {
      arguments[place].mode = Mode(rawValue: argument.mode) ?? .in
    }
  }
}
