// libpg_query: PostgreSQL's own parser. If this file is missing, run tools/grammar.
#include "../../../.build/grammar/pg_query.h"
