// ICU's collators, transliterators and case mappings, whose functions have the library's version in their names. They are declared here, because the types of
// <unicode/ucol.h> clash with those of Foundation's copy of ICU.
#include <stdint.h>
#include <unicode/uconfig.h>
#include <unicode/uvernum.h>

struct kunlog_collator;
struct kunlog_collator *U_ICU_ENTRY_POINT_RENAME(ucol_open)(const char *locale, int *status);
void U_ICU_ENTRY_POINT_RENAME(ucol_close)(struct kunlog_collator *collator);
int U_ICU_ENTRY_POINT_RENAME(ucol_strcollUTF8)(
    const struct kunlog_collator *collator, const char *left, int32_t leftBytes, const char *right, int32_t rightBytes,
    int *status);

static inline struct kunlog_collator *kunlog_collator_open(const char *locale) {
  int status = 0;
  return U_ICU_ENTRY_POINT_RENAME(ucol_open)(locale, &status);
}

static inline void kunlog_collator_close(struct kunlog_collator *collator) { U_ICU_ENTRY_POINT_RENAME(ucol_close)(collator); }

static inline int kunlog_collator_compare(
    const struct kunlog_collator *collator, const void *left, int leftBytes, const void *right, int rightBytes) {
  int status = 0;
  return U_ICU_ENTRY_POINT_RENAME(ucol_strcollUTF8)(collator, left, leftBytes, right, rightBytes, &status);
}

void U_ICU_ENTRY_POINT_RENAME(u_getVersion)(uint8_t *version);

// The version of the loaded library, a byte for each of its first three numbers.
static inline int32_t kunlog_icu_version(void) {
  uint8_t version[4];
  U_ICU_ENTRY_POINT_RENAME(u_getVersion)(version);
  return version[0] << 16 | version[1] << 8 | version[2];
}

struct kunlog_transliterator;
struct kunlog_transliterator *U_ICU_ENTRY_POINT_RENAME(utrans_openU)(
    const uint16_t *id, int32_t length, int direction, const uint16_t *rules, int32_t rulesLength, void *parseError, int *status);
void U_ICU_ENTRY_POINT_RENAME(utrans_transUChars)(
    const struct kunlog_transliterator *transliterator, uint16_t *text, int32_t *length, int32_t capacity, int32_t start,
    int32_t *limit, int *status);

static inline struct kunlog_transliterator *kunlog_transliterator_open(const uint16_t *id, int32_t length) {
  int status = 0;
  return U_ICU_ENTRY_POINT_RENAME(utrans_openU)(id, length, 0, 0, 0, 0, &status);
}

// Converts a text in place. Returns its new length, or -1 if the room is too small.
static inline int32_t kunlog_transliterate(
    const struct kunlog_transliterator *transliterator, uint16_t *text, int32_t length, int32_t capacity) {
  int status = 0;
  int32_t limit = length;
  U_ICU_ENTRY_POINT_RENAME(utrans_transUChars)(transliterator, text, &length, capacity, 0, &limit, &status);
  return status > 0 ? -1 : length;
}

int32_t U_ICU_ENTRY_POINT_RENAME(u_strToLower)(
    uint16_t *result, int32_t capacity, const uint16_t *text, int32_t length, const char *locale, int *status);
int32_t U_ICU_ENTRY_POINT_RENAME(u_strToUpper)(
    uint16_t *result, int32_t capacity, const uint16_t *text, int32_t length, const char *locale, int *status);
int32_t U_ICU_ENTRY_POINT_RENAME(u_strToTitle)(
    uint16_t *result, int32_t capacity, const uint16_t *text, int32_t length, void *words, const char *locale, int *status);

// Converts a text to lower case (0), upper case (1) or title case (2). Returns the result's length, or -1.
static inline int32_t kunlog_convert_case(
    int kind, uint16_t *result, int32_t capacity, const uint16_t *text, int32_t length, const char *locale) {
  int status = 0;
  int32_t count = kind == 0   ? U_ICU_ENTRY_POINT_RENAME(u_strToLower)(result, capacity, text, length, locale, &status)
                  : kind == 1 ? U_ICU_ENTRY_POINT_RENAME(u_strToUpper)(result, capacity, text, length, locale, &status)
                              : U_ICU_ENTRY_POINT_RENAME(u_strToTitle)(result, capacity, text, length, 0, locale, &status);
  return status > 0 ? -1 : count;
}
