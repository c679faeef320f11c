// zlib, for the compression of MySQL's protocol.
#include <zlib.h>
