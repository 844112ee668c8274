/*
 * Divides the speed of User-Mode Linux's clock by SLOWDOWN. lab/run preloads it for LAB_SLOWDOWN.
 * That kernel reads CLOCK_MONOTONIC, and sets relative timers (arch/um/os-Linux/time.c). It hangs with libfaketime.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <time.h>

static const long long SECOND = 1000000000;
static typeof(clock_gettime) *real_gettime;
static typeof(timer_settime) *real_settime;

__attribute__((constructor)) static void find_real_functions(void) {
  real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  real_settime = dlsym(RTLD_NEXT, "timer_settime");
}

static struct timespec scaled(struct timespec time, int factor, int divisor) {
  long long nanos = (time.tv_sec * SECOND + time.tv_nsec) * factor / divisor;
  return (struct timespec){nanos / SECOND, nanos % SECOND};
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  int result = real_gettime(clock, time);
  if (result == 0 && clock == CLOCK_MONOTONIC) {
    *time = scaled(*time, 1, SLOWDOWN);
  }
  return result;
}

int timer_settime(timer_t timer, int flags, const struct itimerspec *value, struct itimerspec *old) {
  struct itimerspec slow = {scaled(value->it_interval, SLOWDOWN, 1), scaled(value->it_value, SLOWDOWN, 1)};
  return real_settime(timer, flags, &slow, old);
}
