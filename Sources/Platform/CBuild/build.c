#include "build.h"

const char *kunlog_commit(void) { return KUNLOG_COMMIT; }
