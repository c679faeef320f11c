import Metadata
import SQLTree
import SQLTypes

/// Functions by name, as `regproc` prints them, or with argument types, as `regprocedure` does.
package enum FunctionNames {
  /// nil if there is no such function.
  package static func name(_ oid: UInt32, as type: SQLType, _ names: SessionNames) -> String? {
    if let function = names.routine(oid) {
      return names.name(of: function)
        + (type == .regproc ? "" : "(\(function.inputs.map { names.name(ofType: $0.type) }.joined(separator: ",")))")
    }
    guard let function = SystemFunctions.function(oid: oid) else { return nil }
    if type.oid == SQLType.regprocedure.oid { return function.signature }
    // With its schema if the name alone does not find it.
    let isUnique = SystemFunctions.functions(named: function.name).count == 1
    return (isUnique ? "" : "pg_catalog.") + Quoting.name(function.name)
  }
}
