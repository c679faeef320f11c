import Metadata

/// Collects the commands that give stored expressions other texts with the same meaning.
struct ExpressionReplacements {
  private let image: Image
  private var direct: [Command] = []
  // These are replaced as a whole, and each may have several expressions.
  private var domains: [ObjectID: TypeDefinition] = [:]
  private var functions: [ObjectID: FunctionDefinition] = [:]
  private var attachments: [ObjectID: Attachment] = [:]

  init(_ image: Image) { self.image = image }

  var commands: [Command] {
    var all = direct
    all += domains.values.sorted { $0.id < $1.id }.map { .type(.replace($0)) }
    all += functions.values.sorted { $0.id < $1.id }.map { .function(.alter($0)) }
    all += attachments.values.sorted { $0.id < $1.id }.map { .attachment(.set($0)) }
    return all
  }

  /// Returns false if the cluster's feature level does not allow it yet.
  mutating func replace(_ user: ExpressionUser, with text: String) -> Bool {
    let id = user.table.id
    switch user.part {
    case .column, .check, .index, .partitionKey:
      guard image.featureLevel >= FeatureLevel.replacedExpressions else { return false }
      direct.append(.alterTable(id, [.replaceExpression(user.text, with: text)]))
    case .viewDefault(let column):
      direct += image.properties(of: id).setting(.viewDefault(column: column, expression: text))
    case .argumentDefault(let place):
      guard let old = image.functions[id] else { break }
      functions[id, default: old].arguments[place].defaultExpression = text
    case .domainDefault, .domainCheck:
      guard let old = image.types[id] else { break }
      domains[id, default: old].replaceExpression(user.text, with: text)
      domains[id]?.version = old.version &+ 1
    case .attachment(let old):
      var new = attachments[old.id] ?? old
      new.conditions = new.conditions.map { $0 == user.text ? text : $0 }
      attachments[old.id] = new
    }
    return true
  }
}

extension TypeDefinition {
  fileprivate mutating func replaceExpression(_ old: String, with new: String) {
    guard case .domain(var domain) = kind else { return }
    if domain.defaultExpression == old { domain.defaultExpression = new }
    for place in domain.constraints.indices where domain.constraints[place].expression == old {
      domain.constraints[place].expression = new
    }
    kind = .domain(domain)
  }
}
