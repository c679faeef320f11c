-- The join has no index, so it becomes a left join and the rows without a partner.
SELECT a.id, s.id FROM author a FULL JOIN shelf s ON s.size = a.id;
