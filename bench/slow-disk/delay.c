/*
 * Emulates a slow disk for one process (LD_PRELOAD): each pread that misses the page cache takes SLOW_DISK_MICROS longer.
 * Concurrent reads are delayed concurrently, as on a network disk. Page faults in mapped files are not delayed.
 *
 * SLOW_DISK_COUNTER names a file of 16 bytes, in which the library counts the delayed reads: all of them, and those on
 * event loops.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* Only this many pages at the start of a read are checked. */
#define MAX_PAGES 4096
#define SYS_CACHESTAT 451

static struct timespec delay;
static uint64_t *delayed;
static size_t page;

__attribute__((constructor)) static void configure(void) {
    const char *micros = getenv("SLOW_DISK_MICROS"), *counter = getenv("SLOW_DISK_COUNTER");
    int file = micros && counter ? open(counter, O_RDWR) : -1;
    delayed = mmap(NULL, 2 * sizeof *delayed, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (delayed == MAP_FAILED) {
        fputs("set SLOW_DISK_MICROS to the delay and SLOW_DISK_COUNTER to a writable file of 16 bytes\n", stderr);
        _exit(2);
    }
    close(file);
    delay.tv_sec = atol(micros) / 1000000;
    delay.tv_nsec = atol(micros) % 1000000 * 1000;
    page = sysconf(_SC_PAGESIZE);
}

/*
 * Returns the offset of the first page of the range that is not in the page cache, or -1 if there is none. If the kernel
 * has cachestat (Linux 6.5), the number of cached pages stands in for that page's index, because mapping the range would
 * take a lock that stalls the other threads of the process.
 */
static off64_t first_missing(int file, size_t count, off64_t offset) {
    unsigned char resident[MAX_PAGES];
    off64_t start = offset - offset % page, missing = -1;
    size_t pages = (offset - start + count + page - 1) / page;
    uint64_t range[2] = {start, pages * page}, counts[5];
    if (syscall(SYS_CACHESTAT, file, range, counts, 0) == 0) {
        return counts[0] >= pages ? -1 : start + (off64_t) (counts[0] * page);
    }
    if (pages > MAX_PAGES) pages = MAX_PAGES;
    void *mapped = mmap(NULL, pages * page, PROT_READ, MAP_SHARED, file, start);
    if (mapped == MAP_FAILED) return -1;
    if (mincore(mapped, pages * page, resident) == 0) {
        for (size_t i = 0; i < pages && missing < 0; i++) {
            if (!(resident[i] & 1)) missing = start + i * page;
        }
    }
    munmap(mapped, pages * page);
    return missing;
}

ssize_t pread64(int file, void *buffer, size_t count, off64_t offset) {
    off64_t missing = page ? first_missing(file, count, offset) : -1;
    struct stat status;
    /*
     * The delay comes before the read, so that the page is not cached early for other threads. Pages beyond the end of
     * the file are never resident, but need no disk access.
     */
    if (missing >= 0 && fstat(file, &status) == 0 && missing < status.st_size) {
        __atomic_fetch_add(delayed, 1, __ATOMIC_RELAXED);
        char thread[16] = "";
        prctl(PR_GET_NAME, thread);
        if (strstr(thread, "eventloo")) __atomic_fetch_add(delayed + 1, 1, __ATOMIC_RELAXED);
        struct timespec left = delay;
        while (nanosleep(&left, &left) != 0 && errno == EINTR) continue;
    }
    return syscall(SYS_pread64, file, buffer, count, offset);
}

ssize_t pread(int file, void *buffer, size_t count, off_t offset) {
    return pread64(file, buffer, count, offset);
}
