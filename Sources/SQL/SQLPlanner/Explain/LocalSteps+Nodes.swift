import SQLTree

extension LocalSteps {
  /// The steps above the nodes of the inputs.
  func nodes(over inputs: [Explanation.Node]) -> [Explanation.Node] {
    steps.reversed().reduce(inputs) {
      [Explanation.Node(title: $1.title, type: $1.type, children: $0, estimate: $1.estimate)]
    }
  }
}
