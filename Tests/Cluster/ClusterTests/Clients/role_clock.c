// Preloaded by role_clock.py: sets the wall clock back by the milliseconds in the file $CLOCK_LAGS/ROLE, if the role has one.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static volatile int64_t *lag_milliseconds;

__attribute__((constructor)) static void open_lag(int count, char **arguments) {
  int file = count < 2 ? -1 : openat(open(getenv("CLOCK_LAGS"), O_RDONLY | O_CLOEXEC), arguments[1], O_RDONLY | O_CLOEXEC);
  if (file >= 0) lag_milliseconds = mmap(NULL, sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  int result = syscall(SYS_clock_gettime, clock, time);
  if (clock != CLOCK_REALTIME || !lag_milliseconds) return result;
  int64_t nanoseconds = time->tv_sec * 1000000000L + time->tv_nsec - *lag_milliseconds * 1000000;
  *time = (struct timespec){nanoseconds / 1000000000L, nanoseconds % 1000000000L};
  return result;
}
