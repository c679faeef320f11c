/// A query with SKIP LOCKED apart from its LIMIT and OFFSET. Shards do not know which keys were checked at the copy of an automatic
/// mirror, so the compute node skips these rows, and must count the others itself.
package final class UnlimitedQuery: Sendable {
  package let plan: QueryPlan
  package let offset: PlanParameter
  package let limit: PlanParameter

  init(_ plan: QueryPlan, offset: PlanParameter, limit: PlanParameter) {
    (self.plan, self.offset, self.limit) = (plan, offset, limit)
  }
}
