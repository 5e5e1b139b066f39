// Lines on their way out. A reader may stop reading, and a disk may hang; then only the thread here waits.
//
//   lines_put ──▶ gathering ──changes places with──▶ leaving ──▶ write
//
// Lines of all descriptors keep their order, since two descriptors are often one pipe. The descriptors stay as they are:
// O_NONBLOCK would hold for every process that shares them.

#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "CCommandLine.h"

enum {
    // Bytes that may gather while others leave: thousands of lines, more than come while a busy machine lets this thread wait.
    gathering_limit = 1 << 20,
    // What an empty batch keeps.
    kept_capacity = 16 << 10,
};

struct batch {
    char *bytes;
    size_t used, capacity;
};

// Stands before the bytes of each line.
struct entry {
    size_t count;
    // How many lines are lost with it: it may tell of others.
    size_t worth;
    int descriptor;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t came = PTHREAD_COND_INITIALIZER;
static pthread_cond_t all_left = PTHREAD_COND_INITIALIZER;
static struct batch gathering, leaving;
static size_t lost;
static atomic_bool is_waiting;

static bool has_room(struct batch *batch, size_t more) {
    size_t needed = batch->used + more;
    // One that is longer than the limit all by itself goes alone.
    if (batch->used > 0 && needed > gathering_limit) return false;
    if (needed <= batch->capacity) return true;
    size_t capacity = 2 * needed;
    char *bytes = realloc(batch->bytes, capacity);
    if (!bytes) return false;
    batch->bytes = bytes;
    batch->capacity = capacity;
    return true;
}

void lines_put(int descriptor, const char *bytes, size_t count, size_t worth) {
    struct entry entry = {count, worth, descriptor};
    pthread_mutex_lock(&lock);
    if (has_room(&gathering, sizeof entry + count)) {
        memcpy(gathering.bytes + gathering.used, &entry, sizeof entry);
        memcpy(gathering.bytes + gathering.used + sizeof entry, bytes, count);
        gathering.used += sizeof entry + count;
        is_waiting = true;
        pthread_cond_signal(&came);
    } else {
        lost += worth;
    }
    pthread_mutex_unlock(&lock);
}

// Says how many bytes were taken: fewer when nobody reads any more, or when the disk is full.
static size_t write_all(int descriptor, const char *bytes, size_t count) {
    size_t written = 0;
    while (written < count) {
        ssize_t more = write(descriptor, bytes + written, count - written);
        if (more > 0) {
            written += more;
        } else if (more < 0 && errno == EAGAIN) {
            struct pollfd reader = {descriptor, POLLOUT, 0};
            poll(&reader, 1, -1);
        } else if (more == 0 || errno != EINTR) {
            break;
        }
    }
    return written;
}

static bool write_line(struct entry entry, const char *bytes) {
    // Whose last line was cut in two: the next one begins a line of its own.
    static int torn = -1;
    if (torn == entry.descriptor) {
        if (write_all(torn, "\n", 1) == 0) return false;
        torn = -1;
    }
    size_t written = write_all(entry.descriptor, bytes, entry.count);
    if (written > 0 && written < entry.count) torn = entry.descriptor;
    return written == entry.count;
}

static size_t write_batch(const struct batch *batch) {
    size_t lost_here = 0;
    for (size_t at = 0; at < batch->used;) {
        struct entry entry;
        memcpy(&entry, batch->bytes + at, sizeof entry);
        at += sizeof entry;
        if (!write_line(entry, batch->bytes + at)) lost_here += entry.worth;
        at += entry.count;
    }
    return lost_here;
}

static void *write_lines(void *nothing) {
    pthread_mutex_lock(&lock);
    while (true) {
        while (gathering.used == 0) {
            is_waiting = false;
            pthread_cond_broadcast(&all_left);
            pthread_cond_wait(&came, &lock);
        }
        struct batch batch = gathering;
        gathering = leaving;
        leaving = batch;
        pthread_mutex_unlock(&lock);
        size_t lost_here = write_batch(&leaving);
        leaving.used = 0;
        if (leaving.capacity > kept_capacity) {
            free(leaving.bytes);
            leaving = (struct batch){0};
        }
        pthread_mutex_lock(&lock);
        lost += lost_here;
    }
    return nothing;
}

bool lines_start(void) {
    // These two come to the thread that writes, where write says the same.
    sigset_t own, before;
    sigemptyset(&own);
    sigaddset(&own, SIGPIPE);
    sigaddset(&own, SIGXFSZ);
    pthread_sigmask(SIG_BLOCK, &own, &before);
    pthread_t thread;
    bool has_started = pthread_create(&thread, NULL, write_lines, NULL) == 0;
    if (has_started) pthread_detach(thread);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return has_started;
}

size_t lines_lost(void) {
    pthread_mutex_lock(&lock);
    bool can_be_told = gathering.used < gathering_limit / 2;
    size_t count = can_be_told ? lost : 0;
    lost -= count;
    pthread_mutex_unlock(&lock);
    return count;
}

bool lines_are_waiting(void) { return is_waiting; }

bool lines_wait(int milliseconds) {
    struct timespec limit;
    clock_gettime(CLOCK_MONOTONIC, &limit);
    long nanoseconds = limit.tv_nsec + milliseconds % 1000 * 1000000L;
    limit.tv_sec += milliseconds / 1000 + nanoseconds / 1000000000L;
    limit.tv_nsec = nanoseconds % 1000000000L;
    pthread_mutex_lock(&lock);
    while (is_waiting && pthread_cond_clockwait(&all_left, &lock, CLOCK_MONOTONIC, &limit) == 0) {}
    bool none_is_left = !is_waiting;
    pthread_mutex_unlock(&lock);
    return none_is_left;
}

static atomic_int output_error;
static atomic_bool output_is_cut;

int lines_output_error(void) { return output_error; }

bool lines_output_is_whole(void) { return !output_is_cut; }

void lines_write_now(int descriptor, const char *bytes, size_t count) {
    // Who handles signals does on this thread what they ask for: it must get there, whether anybody reads or not.
    static atomic_bool is_in_a_hurry;
    static const struct timespec not_at_all = {0, 0};
    // But a child that ends asks for nothing.
    sigset_t blocked;
    pthread_sigmask(SIG_SETMASK, NULL, &blocked);
    sigaddset(&blocked, SIGCHLD);
    while (count > 0) {
        struct pollfd reader = {descriptor, POLLOUT, 0};
        int ready = ppoll(&reader, 1, is_in_a_hurry ? &not_at_all : NULL, &blocked);
        if (ready == 0) break;
        if (ready < 0) {
            is_in_a_hurry = true;
            continue;
        }
        // A pipe that is ready takes so much without waiting.
        ssize_t written = write(descriptor, bytes, count < PIPE_BUF ? count : PIPE_BUF);
        if (written > 0) {
            bytes += written;
            count -= written;
        } else if (written == 0 || (errno != EINTR && errno != EAGAIN)) {
            // A reader that has seen enough, such as head, is no failure.
            if (written < 0 && descriptor == STDOUT_FILENO && errno != EPIPE) output_error = errno;
            break;
        }
    }
    if (descriptor == STDOUT_FILENO && (count > 0 || streams_output_was_closed())) output_is_cut = true;
}
