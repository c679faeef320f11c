// libuv: event loop, TCP, timers, signals, child processes.
#include <uv.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

// The name of the calling thread in debuggers and in /proc (15 bytes); variadic, hence not visible to Swift.
static inline void kunlog_thread_set_name(const char *name) { prctl(PR_SET_NAME, name, 0, 0, 0); }

// A file in memory, closed at an exec, and counters that several processes use in it.
static inline int kunlog_memory_file(const char *name) { return (int)syscall(SYS_memfd_create, name, 1); }
static inline long kunlog_counter_load(const long *counter) { return __atomic_load_n(counter, __ATOMIC_SEQ_CST); }
static inline void kunlog_counter_add(long *counter, long amount) { __atomic_add_fetch(counter, amount, __ATOMIC_SEQ_CST); }

// CRC-32C by the processor's own instruction, where it has one.
#if defined(__x86_64__)
static inline int kunlog_crc32c_is_supported(void) { return __builtin_cpu_supports("sse4.2") && __builtin_cpu_supports("pclmul"); }
__attribute__((target("sse4.2,pclmul"))) static inline unsigned kunlog_crc32c_update(
    unsigned state, const void *bytes, unsigned long count) {
  typedef long long pair __attribute__((vector_size(16)));
  const unsigned char *next = (const unsigned char *)bytes;
  unsigned long long wide = state;
  // The instruction takes three cycles, but one can begin in each. So a page is summed in three lanes at once. A multiplication by
  // x^(8 * 1360 - 33), modulo the polynomial, then moves a lane's sum past the next lane.
  enum { lane_bytes = 1360, past_lane = 0x3f70cc6f };
  for (; count >= 3 * lane_bytes; count -= 3 * lane_bytes, next += 3 * lane_bytes) {
    unsigned long long lanes[3] = {wide, 0, 0}, word;
#pragma clang loop unroll_count(17)
    for (int place = 0; place < lane_bytes; place += 8) {
#pragma clang loop unroll(full)
      for (int lane = 0; lane < 3; lane++) {
        __builtin_memcpy(&word, next + lane * lane_bytes + place, 8);
        lanes[lane] = __builtin_ia32_crc32di(lanes[lane], word);
      }
    }
    wide = lanes[0];
    for (int lane = 1; lane < 3; lane++) {
      pair moved = __builtin_ia32_pclmulqdq128((pair){(long long)wide, 0}, (pair){past_lane, 0}, 0);
      wide = lanes[lane] ^ __builtin_ia32_crc32di(0, (unsigned long long)moved[0]);
    }
  }
#pragma clang loop unroll_count(16)
  for (; count >= 8; count -= 8, next += 8) {
    unsigned long long word;
    __builtin_memcpy(&word, next, 8);
    wide = __builtin_ia32_crc32di(wide, word);
  }
  unsigned narrow = (unsigned)wide;
  for (; count > 0; count--, next++) narrow = __builtin_ia32_crc32qi(narrow, *next);
  return narrow;
}
#else
static inline int kunlog_crc32c_is_supported(void) { return 0; }
static inline unsigned kunlog_crc32c_update(unsigned state, const void *bytes, unsigned long count) { return state; }
#endif

// Lowers the priority of the calling thread (on Linux, priorities are per thread): it gets about a tenth of what another one
// gets where both want to run.
static inline void kunlog_thread_lower_priority(void) { setpriority(PRIO_PROCESS, 0, 10); }

// Swift's runtime passes each job for its pool of threads to this hook, with the function that puts it there. For such
// functions, Swift's calling convention is that of C.
typedef void (*kunlog_job_hook)(void *job, void (*enqueue)(void *job));
extern kunlog_job_hook swift_task_enqueueGlobal_hook;
static inline void kunlog_set_job_hook(kunlog_job_hook hook) {
  __atomic_store_n(&swift_task_enqueueGlobal_hook, hook, __ATOMIC_RELEASE);
}
