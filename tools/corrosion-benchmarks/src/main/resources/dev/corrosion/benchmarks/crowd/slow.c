// Preloaded into a process, this library makes its clocks and timeouts run CORROSION_SLOW times slower.
// Clocks of CPU time stay as they are.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) ({ static typeof(&name) real; real ? real : (real = dlsym(RTLD_NEXT, #name)); })

static const long SECOND = 1000000000;

// Longer timeouts are cut to this, so that the product with the factor does not overflow.
static const long LONGEST_NANOS = 1000000 * SECOND;
static const int LONGEST_MILLIS = 10000000;

// A deadline does not tell its clock, but no machine has been running for as long as the calendar.
static const long EARLIEST_REALTIME_SECONDS = 1500000000;

static long factor = 1;

// The moment, in nanoseconds, at which the slow and the real clocks agree. All processes share it.
static long monotonic, realtime;

__attribute__((constructor)) static void read_settings(void) {
    factor = atol(getenv("CORROSION_SLOW"));
    monotonic = atol(getenv("CORROSION_SLOW_MONOTONIC"));
    realtime = atol(getenv("CORROSION_SLOW_REALTIME"));
}

static long nanos(const struct timespec *t) { return t->tv_sec * SECOND + t->tv_nsec; }

static struct timespec spec(long n) { return (struct timespec){n / SECOND, n % SECOND}; }

static long origin(const struct timespec *t) { return t->tv_sec > EARLIEST_REALTIME_SECONDS ? realtime : monotonic; }

static struct timespec real_deadline(const struct timespec *t) {
    long distance = nanos(t) - origin(t);
    return spec(origin(t) + (distance > LONGEST_NANOS ? LONGEST_NANOS : distance) * factor);
}

static int real_millis(int timeout) {
    return timeout <= 0 ? timeout : (timeout > LONGEST_MILLIS ? LONGEST_MILLIS : timeout) * factor;
}

int clock_gettime(clockid_t clock, struct timespec *t) {
    int result = REAL(clock_gettime)(clock, t);
    if (!result && clock >= 0 && clock != CLOCK_PROCESS_CPUTIME_ID && clock != CLOCK_THREAD_CPUTIME_ID) {
        *t = spec(origin(t) + (nanos(t) - origin(t)) / factor);
    }
    return result;
}

int gettimeofday(struct timeval *v, void *zone) {
    struct timespec t;
    clock_gettime(CLOCK_REALTIME, &t);
    *v = (struct timeval){t.tv_sec, t.tv_nsec / 1000};
    return 0;
}

time_t time(time_t *out) {
    struct timespec t;
    clock_gettime(CLOCK_REALTIME, &t);
    return out ? *out = t.tv_sec : t.tv_sec;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *t) {
    struct timespec deadline = real_deadline(t);
    return REAL(pthread_cond_timedwait)(condition, mutex, &deadline);
}

int sem_timedwait(sem_t *semaphore, const struct timespec *t) {
    struct timespec deadline = real_deadline(t);
    return REAL(sem_timedwait)(semaphore, &deadline);
}

int sem_clockwait(sem_t *semaphore, clockid_t clock, const struct timespec *t) {
    struct timespec deadline = real_deadline(t);
    return REAL(sem_clockwait)(semaphore, clock, &deadline);
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *t, struct timespec *rest) {
    struct timespec until = flags & TIMER_ABSTIME ? real_deadline(t) : spec(nanos(t) * factor);
    if (rest) {
        *rest = spec(0);
    }
    return REAL(clock_nanosleep)(clock, flags, &until, NULL);
}

int nanosleep(const struct timespec *t, struct timespec *rest) {
    return clock_nanosleep(CLOCK_MONOTONIC, 0, t, rest) ? -1 : 0;
}

int usleep(useconds_t micros) {
    struct timespec t = spec(micros * 1000L);
    return nanosleep(&t, NULL);
}

int poll(struct pollfd *files, nfds_t count, int timeout) { return REAL(poll)(files, count, real_millis(timeout)); }

int epoll_wait(int file, struct epoll_event *events, int count, int timeout) {
    return REAL(epoll_wait)(file, events, count, real_millis(timeout));
}
