import SQLTree

/// What the compute node does with its inputs, as PostgreSQL's nodes; the last step comes first. SQLite chooses the order of the
/// joins when it knows the inputs' sizes, so they are one step.
package struct LocalSteps: Sendable {
  package var steps: [(type: String, title: String, estimate: RowEstimate)] = []

  package init() {}
}
