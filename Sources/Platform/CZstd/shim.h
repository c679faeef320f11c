// Zstandard, for the compression of backups.
#include <zstd.h>
