import Metadata
import SQLParser
import SQLTree
import SQLTypes

extension Trigger {
  /// The function in PL/pgSQL that runs a rule's statements for one row: see `Interpreter.apply`.
  func ruleFunction(id: ObjectID, owner: ObjectID) -> FunctionDefinition {
    let steps = arguments.map { text in
      switch (try? SQLParser.parse(text))?.first?.statement {
      case .select?: "PERFORM FROM (\(text)) AS query;"
      case .insert? where kind.contains(.insert), .update? where kind.contains(.update),
        .delete? where kind.contains(.delete):
        "\(text); GET DIAGNOSTICS \"changed rows\" = ROW_COUNT;"
      default: text + ";"
      }
    }
    var function = FunctionDefinition(
      id: id, schemaID: id, name: "rule", ownerID: owner,
      arguments: ["new", "old"].map { .init(name: $0, type: .record) },
      result: .int8,
      body:
        "#variable_conflict use_column\nDECLARE \"changed rows\" bigint := 0; BEGIN \(steps.joined(separator: " ")) RETURN \"changed rows\"; END"
    )
    function.traits = ["language": "plpgsql", "kind": "rule"]
    return function
  }
}
