// SQLite, and what Swift cannot call of it directly.
#include <sqlite3.h>
#include <errno.h>
#include <malloc.h>
#include <sys/uio.h>
#include <unistd.h>

// sqlite3_db_config and sqlite3_config are variadic, which Swift does not import.
static inline int kunlog_sqlite3_db_config_flag(sqlite3 *db, int option, int value) {
  return sqlite3_db_config(db, option, value, (int *)0);
}

// Likewise variadic. The bits are those of sqliteInt.h.
static inline void kunlog_sqlite3_disable_optimizations(sqlite3 *db, unsigned mask) {
  sqlite3_test_control(SQLITE_TESTCTRL_OPTIMIZATIONS, db, mask);
}

// While the root page is not 0, CREATE TABLE declares an imposter for that B-tree: sqlite.org/imposter.html.
static inline void kunlog_sqlite3_imposter(sqlite3 *db, int rootPage) {
  sqlite3_test_control(SQLITE_TESTCTRL_IMPOSTER, db, "main", rootPage != 0, rootPage);
}

static inline int kunlog_sqlite3_db_config_lookaside(sqlite3 *db, int size, int count) {
  return sqlite3_db_config(db, SQLITE_DBCONFIG_LOOKASIDE, (void *)0, size, count);
}

// The statistics take a global mutex for each allocation.
static inline int kunlog_sqlite3_disable_memory_statistics(void) { return sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0); }

static inline int kunlog_sqlite3_set_allocator(sqlite3_mem_methods *methods) {
  return sqlite3_config(SQLITE_CONFIG_MALLOC, methods);
}

// glibc declares it for _GNU_SOURCE only.
extern ssize_t preadv2(int, const struct iovec *, int, off_t, int);

// A variable of the function, because Swift makes none of those in the header itself.
static inline int *kunlog_sqlite3_cached_reads_required(void) {
  static _Thread_local int isRequired;
  return &isRequired;
}

// SQLite's pread. Where it is required, a read that would wait for the disk fails with EAGAIN (RWF_NOWAIT, 8).
static inline ssize_t kunlog_sqlite3_pread(int file, void *buffer, size_t size, off_t offset) {
  if (*kunlog_sqlite3_cached_reads_required()) {
    struct iovec part = {buffer, size};
    ssize_t count = preadv2(file, &part, 1, offset, 8);
    // Not every file system can tell, and Linux 5.9 and 5.10 may return 0 before the end of the file.
    if (count > 0 || (count < 0 && errno != EOPNOTSUPP)) return count;
  }
  return pread(file, buffer, size, offset);
}

static inline int kunlog_sqlite3_install_cached_reads(void) {
  sqlite3_vfs *vfs = sqlite3_vfs_find("unix");
  return vfs && vfs->xSetSystemCall(vfs, "pread64", (sqlite3_syscall_ptr)kunlog_sqlite3_pread) == SQLITE_OK;
}

static inline void kunlog_sqlite3_require_cached_reads(int isRequired) {
  *kunlog_sqlite3_cached_reads_required() = isRequired;
}

// Continues the checksum of a write-ahead log, whose first sum is the low half. The count of 32-bit words is a multiple of 4.
//
// Each sum is the next word plus the two sums before it. The polynomial of that rule, 1 - z - z^2, divides 1 - 7z^4 + z^8, whose own
// rule takes four words at a time. The quotient then gives the sums from its last eight results.
static inline unsigned long long kunlog_wal_checksum(unsigned long long sums, const void *words, long count) {
  typedef unsigned four __attribute__((vector_size(16), aligned(1), may_alias));
  unsigned first = (unsigned)sums, second = (unsigned)(sums >> 32);
  four before = {-(first + second), -second, 0, 0}, last = {0};
#pragma clang loop unroll_count(16)
  for (long place = 0; place < count / 4; place++) {
    four next = ((const four *)words)[place] - before + 7 * last;
    before = last, last = next;
  }
  first = last[2] + last[1] + 2 * last[0] + 3 * before[3] - 2 * before[2] + before[1] - before[0];
  second = last[3] + last[2] + 2 * last[1] + 3 * last[0] - 2 * before[3] + before[2] - before[1];
  return (unsigned long long)second << 32 | first;
}
