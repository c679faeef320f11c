SELECT 1 /*!80000 + 1 */ AS n;
SHOW COUNT(*) WARNINGS;
-- differs: MariaDB skips the clause in silence
