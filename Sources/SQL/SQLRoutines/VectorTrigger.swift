import Metadata
import SQLTypes

/// `tsvector_update_trigger(column, configuration, text column…)`, and `…_column`, whose configuration is a column.
extension Trigger {
  /// The function in PL/pgSQL that does the same for these arguments.
  func vectorFunction(id: ObjectID) throws(SQLError) -> FunctionDefinition {
    guard arguments.count >= 3, kind.contains([.row, .before]), !kind.contains(.delete) else {
      throw SQLError(
        .invalidParameterValue,
        "tsvector_update_trigger runs BEFORE INSERT or UPDATE of each row, with a tsvector column, a configuration and text columns"
      )
    }
    func field(_ name: String) -> String { "new." + name.quoted(with: "\"") }
    let configuration = builtInName?.hasSuffix("_column") == true ? field(arguments[1]) : arguments[1].quoted(with: "'")
    let texts = arguments[2...].map { "coalesce(\(field($0))::text, '')" }.joined(separator: " || ' ' || ")
    var function = FunctionDefinition(
      id: id, schemaID: id, name: builtInName ?? "", ownerID: id, arguments: [], result: .trigger,
      body: "BEGIN \(field(arguments[0])) := pg_catalog.to_tsvector(\(configuration), \(texts)); RETURN new; END")
    function.traits["language"] = "plpgsql"
    return function
  }
}
