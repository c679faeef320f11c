-- No index serves the condition, so the join begins with the table that is cheaper to scan.
SELECT size FROM shelf s JOIN author a ON a.id = s.author WHERE town = 'town1';
