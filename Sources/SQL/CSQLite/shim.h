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

// The sums of the products of 32-bit words with two runs of weights, modulo 2^32: weights[i] gives the high half of the result, and
// weights[i + 1] the low one. The count is a multiple of 8.
typedef unsigned kunlog_words __attribute__((vector_size(32), aligned(1), may_alias));
__attribute__((always_inline)) static inline unsigned long long kunlog_weighted_sums_in(
    const void *words, const unsigned *weights, long count) {
  kunlog_words high = {0}, low = {0};
#pragma clang loop unroll_count(16)
  for (long place = 0; place < count; place += 8) {
    kunlog_words next = *(const kunlog_words *)((const char *)words + 4 * place);
    high += next * *(const kunlog_words *)(weights + place);
    low += next * *(const kunlog_words *)(weights + place + 1);
  }
  unsigned sums[2] = {0, 0};
  for (int lane = 0; lane < 8; lane++) sums[0] += low[lane], sums[1] += high[lane];
  return (unsigned long long)sums[1] << 32 | sums[0];
}
#if defined(__x86_64__)
__attribute__((target("avx2"))) static inline unsigned long long kunlog_weighted_sums_avx2(
    const void *words, const unsigned *weights, long count) {
  return kunlog_weighted_sums_in(words, weights, count);
}
#endif
static inline unsigned long long kunlog_weighted_sums(const void *words, const unsigned *weights, long count) {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("avx2")) return kunlog_weighted_sums_avx2(words, weights, count);
#endif
  return kunlog_weighted_sums_in(words, weights, count);
}
