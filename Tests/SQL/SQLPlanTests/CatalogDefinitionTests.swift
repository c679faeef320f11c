import Metadata
import SQLParser
import SQLPlanner
import SQLTypes
import Testing

/// Definitions as `pg_get_viewdef` and its kin print them; the expected texts are PostgreSQL 15's.
@Suite struct CatalogDefinitionTests {
  private func definition(of query: String, _ call: String = "pg_get_viewdef('v'::regclass)") throws -> String {
    var catalog = SampleCatalog.standard
    guard case .select(let select) = try SQLParser.parse(query)[0].statement else { return "" }
    let columns = try catalog.planner().view(select, columnNames: [], text: query).columns
    catalog.addView("v", query, columns)
    return try SampleCluster(catalog).run("SELECT \(call)")[0][0]
  }

  @Test(arguments: [
    ("select name from items", " SELECT items.name\n   FROM items;"),
    (
      """
      select i.id, i.name as title, price * 2 as double, upper(name) from items i
      where price > 10 and (qty = 5 or flag) order by made desc, 2 limit 5
      """,
      """
       SELECT i.id,
          i.name AS title,
          (i.price * (2)::numeric) AS double,
          upper(i.name) AS upper
         FROM items i
        WHERE ((i.price > (10)::numeric) AND ((i.qty = 5) OR i.flag))
        ORDER BY i.made DESC, i.name
       LIMIT 5;
      """
    ),
    (
      """
      select c.region, count(*), sum(total) as sum from customers c left join orders o on o.customer = c.id
      where c.name like 'A%' group by c.region having count(*) > 1
      """,
      """
       SELECT c.region,
          count(*) AS count,
          sum(o.total) AS sum
         FROM (customers c
           LEFT JOIN orders o ON ((o.customer = c.id)))
        WHERE (c.name ~~ 'A%'::text)
        GROUP BY c.region
       HAVING (count(*) > 1);
      """
    ),
    (
      "select id, case when qty > 0 then 'some' else 'none' end as stock from items where code in ('a', 'b')",
      """
       SELECT items.id,
              CASE
                  WHEN (items.qty > 0) THEN 'some'::text
                  ELSE 'none'::text
              END AS stock
         FROM items
        WHERE ((items.code)::text = ANY ((ARRAY['a'::character varying, 'b'::character varying])::text[]));
      """
    ),
    (
      "select id from items union all select id from customers order by 1",
      " SELECT items.id\n   FROM items\nUNION ALL\n SELECT customers.id\n   FROM customers\n  ORDER BY 1;"
    ),
    (
      """
      with big as (select id, total from orders where total >= 100) select customers.name, big.total
      from customers, big where big.id = customers.id and exists (select 1 from items where items.id = big.id)
      """,
      """
       WITH big AS (
               SELECT orders.id,
                  orders.total
                 FROM orders
                WHERE (orders.total >= (100)::numeric)
              )
       SELECT customers.name,
          big.total
         FROM customers,
          big
        WHERE ((big.id = customers.id) AND (EXISTS ( SELECT 1
                 FROM items
                WHERE (items.id = big.id))));
      """
    ),
  ])
  func `A view is printed as PostgreSQL prints it`(query: String, expected: String) throws {
    #expect(try definition(of: query) == expected)
  }

  @Test func `The pretty form has fewer parentheses`() throws {
    let text = try definition(
      of: "select price * 2 as double from items where price > 10 and (qty = 5 or flag)",
      "pg_get_viewdef('v'::regclass, true)")
    #expect(
      text == """
         SELECT items.price * 2::numeric AS double
           FROM items
          WHERE items.price > 10::numeric AND (items.qty = 5 OR items.flag);
        """)
  }

  @Test(arguments: [
    ("'array_in(cstring,oid,integer)'::regprocedure::oid", "750"), ("'pg_catalog.array_in'::regproc::oid", "750"),
    ("(select typinput::oid from pg_type where typname = '_int4')", "750"),
    ("acldefault('n', 10)", "{abc=UC/abc}"), ("(select indkey[0] from pg_index order by indexrelid limit 1)", "1"),
    ("(select typname[0] from pg_type where typname = '_int4')", "_"),
    ("(select (information_schema._pg_expandarray(indkey)).n from pg_index limit 1)", "1"),
    ("(select string_agg(privilege_type, ' ') from aclexplode('{abc=UC/abc}'))", "USAGE CREATE"),
    ("(select nspowner from pg_namespace where nspname = 'public')", "6171"),
  ])
  func `Tools read the catalog`(expression: String, expected: String) throws {
    #expect(try SampleCluster().run("SELECT \(expression)") == [[expected]])
  }

  @Test func `The default of a char column keeps its length`() throws {
    guard case .select(let select) = try SQLParser.parse("SELECT 'abc'")[0].statement,
      case .select(let core) = select.body
    else { return }
    let text = try SampleCatalog.standard.planner().normalizedDefault(
      core.targets[0].expression, column: "c", type: .bpchar.with(modifier: SQLType.lengthModifier(5)), text: "")
    #expect(text == "'abc'::bpchar")
  }
}
