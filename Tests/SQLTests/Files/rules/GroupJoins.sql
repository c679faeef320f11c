-- The two tables that are partitioned alike are joined on the shards.
SELECT town, amount FROM sale JOIN line ON sale.id = line.sale JOIN author a ON a.id = sale.author;
