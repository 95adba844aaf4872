/*
 * Emulates a disk with slow flushes (LD_PRELOAD): while the directory SLOW_FSYNC_DIRECTORY has a file that is named after
 * the process's id, each fsync, fdatasync and msync takes 200 ms longer.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static char flag[PATH_MAX];

__attribute__((constructor)) static void configure(void) {
    const char *directory = getenv("SLOW_FSYNC_DIRECTORY");
    if (directory) snprintf(flag, sizeof flag, "%s/%d", directory, (int) getpid());
}

static void delay(void) {
    struct timespec time = {0, 200000000};
    int before = errno; /* Cassandra treats any errno as a failure. */
    if (access(flag, F_OK) == 0) nanosleep(&time, NULL);
    errno = before;
}

int fsync(int file) {
    delay();
    return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    delay();
    return syscall(SYS_fdatasync, file);
}

int msync(void *address, size_t length, int flags) {
    delay();
    return syscall(SYS_msync, address, length, flags);
}
