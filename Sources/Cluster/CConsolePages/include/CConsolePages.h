#include <stddef.h>

// A file of the folder Pages, as part of the program.
typedef struct {
  const char *name;
  const unsigned char *bytes;
  size_t length;
} kunlog_console_page;

// NULL if there is none with that name.
const kunlog_console_page *kunlog_console_page_named(const char *name);
