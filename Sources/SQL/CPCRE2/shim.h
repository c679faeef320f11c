// PCRE2, for the regular expressions of MySQL's dialect.
#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>
