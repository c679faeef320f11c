// ICU's collators. Macros add the library's version to the names of its functions, and Swift does not import macros.
#include <unicode/ucol.h>

static inline UCollator *kunlog_collator_open(const char *locale) {
  UErrorCode status = U_ZERO_ERROR;
  return ucol_open(locale, &status);
}

static inline void kunlog_collator_close(UCollator *collator) { ucol_close(collator); }

static inline int kunlog_collator_compare(
    const UCollator *collator, const void *left, int leftBytes, const void *right, int rightBytes) {
  UErrorCode status = U_ZERO_ERROR;
  return ucol_strcollUTF8(collator, left, leftBytes, right, rightBytes, &status);
}
