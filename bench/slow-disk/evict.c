/*
 * evict FILE BYTES [FILE BYTES ...]
 *
 * Evicts the first BYTES of each FILE from the page cache once a second, until standard input closes. Other files keep
 * their cached pages.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int count, char **arguments) {
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    do {
        for (int i = 1; i + 1 < count; i += 2) {
            int file = open(arguments[i], O_RDONLY);
            if (file < 0 && errno == ENOENT) continue; /* Compaction has deleted it. */
            if (file < 0) {
                perror(arguments[i]);
                return 1;
            }
            posix_fadvise(file, 0, atoll(arguments[i + 1]), POSIX_FADV_DONTNEED);
            close(file);
        }
    } while (poll(&input, 1, 1000) == 0);
    return 0;
}
