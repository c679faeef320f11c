import Metadata
import SQLPlanner
import SQLTypes

// Triggers, functions and procedures.
extension DefinitionText {
  func action(_ trigger: Trigger) -> String {
    "EXECUTE FUNCTION \(image.functions[trigger.functionID].map { names.name(of: $0) } ?? trigger.builtInName ?? "")(\(trigger.arguments.map(Quoting.literal).joined(separator: ", ")))"
  }

  func triggerDefinition(_ oid: UInt32, isPretty: Bool) -> String? {
    guard let part = image.attachments.values.joined().first(where: { $0.id.rawValue == oid }),
      case let attachment = image.clonedTrigger(part)?.trigger ?? part,
      let trigger = attachment.trigger, attachment.rule == nil,
      let (schema, table) = names.relationName(part.parentID.rawValue)
    else { return nil }
    let events = trigger.kind.events.map {
      $0 == "UPDATE" && !trigger.columns.isEmpty
        ? "UPDATE OF " + trigger.columns.map(Quoting.name).joined(separator: ", ") : $0
    }
    var words = [
      "CREATE \(trigger.isConstraint ? "CONSTRAINT " : "")TRIGGER", Quoting.name(attachment.name), trigger.kind.timing,
      events.joined(separator: " OR "), "ON",
    ]
    words.append(
      (isPretty && names.isVisible(part.parentID.rawValue) ? "" : Quoting.name(schema) + ".")
        + Quoting.name(table))
    if trigger.isConstraint {
      words.append(
        "\(trigger.isDeferrable ? "" : "NOT ")DEFERRABLE INITIALLY \(trigger.isDeferred ? "DEFERRED" : "IMMEDIATE")")
    }
    let tables = [("OLD", trigger.oldTable), ("NEW", trigger.newTable)].filter { !$1.isEmpty }.map {
      "\($0) TABLE AS \(Quoting.name($1))"
    }
    if !tables.isEmpty { words += ["REFERENCING"] + tables }
    words.append("FOR EACH " + trigger.kind.level)
    if !trigger.condition.isEmpty {
      let worded = image.tables[attachment.parentID].flatMap {
        reader.condition(trigger.condition, of: $0, rows: ["old", "new"], isPretty: isPretty)
      }
      words.append("WHEN (\(worded?.text ?? trigger.condition))")
    }
    return (words + [action(trigger)]).joined(separator: " ")
  }

  /// With its semicolon; nil for another attachment.
  func definition(ofRule attachment: Attachment) -> String? {
    guard let rule = attachment.rule, let (schema, table) = names.relationName(attachment.parentID.rawValue) else {
      return nil
    }
    let statements =
      rule.arguments.count > 1 ? "(\(rule.arguments.joined(separator: "; ")))" : rule.arguments.first ?? "NOTHING"
    let isMarked = image.featureLevel >= FeatureLevel.moreDefinitions && image.isFormerRule(attachment.id, rule)
    let mark = isMarked ? Trigger.formerRuleMark + " " : ""
    return
      "CREATE RULE \(Quoting.name(attachment.name)) AS\n    ON \(rule.kind.events[0]) TO \(Quoting.name(schema)).\(Quoting.name(table))"
      + (rule.condition.isEmpty ? "" : "\n   WHERE \(rule.condition)")
      + " DO \(mark)\(rule.kind.contains(.instead) ? "INSTEAD " : "")\(statements);"
  }

  func arguments(of function: FunctionDefinition, withDefaults: Bool) -> String {
    let modes: [FunctionDefinition.Mode: String] = [
      .in: function.isProcedure ? "IN " : "", .out: "OUT ", .both: "INOUT ", .variadic: "VARIADIC ",
    ]
    return function.arguments.compactMap { argument in
      modes[argument.mode].map {
        "\($0)\(declaration(argument))\(argument.defaultExpression.flatMap { withDefaults ? " DEFAULT " + shown(default: $0) : nil } ?? "")"
      }
    }.joined(separator: ", ")
  }

  private func shown(default stored: String) -> String {
    RegisteredNames.text(stored.hasPrefix("(NULL)::") ? "NULL" + stored.dropFirst("(NULL)".count) : stored, names)
  }

  private func declaration(_ argument: FunctionDefinition.Argument) -> String {
    (argument.name.isEmpty ? "" : Quoting.name(argument.name) + " ") + names.name(ofType: argument.type)
  }

  func result(of function: FunctionDefinition) -> String? {
    if function.outputs.first?.mode == .table {
      return "TABLE(\(function.outputs.map(declaration).joined(separator: ", ")))"
    }
    return function.isProcedure
      ? nil : (function.returnsSet ? "SETOF " : "") + names.name(ofType: function.result ?? .void)
  }

  func definition(of function: FunctionDefinition) -> String {
    let (kind, traits) = (function.isProcedure ? "procedure" : "function", function.traits)
    var words: [String?] = [
      function.volatility == .volatile ? nil : function.volatility.rawValue,
      traits["parallel"].map { "parallel \($0)" },
    ]
    words += [
      function.isStrict ? "strict" : nil, function.isSecurityDefiner ? "security definer" : nil,
      traits["leakproof"] == "true" ? "leakproof" : nil,
    ]
    words += ["cost", "rows"].map { name in traits[name].map { "\(name) \($0)" } }
    var lines = [
      "CREATE OR REPLACE \(kind.uppercased()) \(names.name(of: function, isQualified: true))(\(arguments(of: function, withDefaults: true)))"
    ]
    lines += [
      result(of: function).map { " RETURNS \($0)" } ?? "",
      " LANGUAGE \(function.isUnaccentInC ? "c" : traits["language"] ?? "sql")",
      words.compactMap { $0.map { " \($0.uppercased())" } }.joined(),
    ]
    lines += function.settings.map { " SET \($0) TO \($0 == "search_path" && $1 != "\"\"" ? $1 : Quoting.literal($1))" }
    let tag = sequence(first: kind) { $0 + "x" }.first { !function.body.contains("$" + $0) } ?? kind
    if function.isUnaccentInC {
      lines.append("AS '\(FunctionDefinition.unaccentInC[0])', $\(tag)$\(FunctionDefinition.unaccentInC[1])$\(tag)$")
    } else {
      lines.append(traits["body"] == nil ? "AS $\(tag)$\(function.body)$\(tag)$" : function.body)
    }
    return lines.filter { !$0.isEmpty }.joined(separator: "\n") + "\n"
  }
}
