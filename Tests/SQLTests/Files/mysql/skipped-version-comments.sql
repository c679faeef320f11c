SELECT 1 /*!80000 + 1 */ AS n;
--> [n int]
--> 1
SHOW COUNT(*) WARNINGS;
--> [@@session.warning_count int]
--> 0
-- differs: MariaDB skips the clause in silence
--< [@@session.warning_count int]
--< 1
