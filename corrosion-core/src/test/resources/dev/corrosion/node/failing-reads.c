/* For LD_PRELOAD. While the link $FAILING_READS exists, reads of databases fail with the errno that is its target.
   A part of the path may follow the number, in place of "corrosion.db". */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t pread64(int fd, void *buffer, size_t count, off64_t offset) {
    char code[64] = {0}, link[32], path[4096] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    /* The first page stays readable, as from a cache. SQLite then opens the file, and takes EIO for damage. */
    if (offset >= 4096 && readlink(getenv("FAILING_READS"), code, sizeof code - 1) > 0 && readlink(link, path, sizeof path - 1) > 0
            && strstr(path, strchr(code, ' ') ? strchr(code, ' ') + 1 : "corrosion.db")) {
        errno = atoi(code);
        return -1;
    }
    return syscall(SYS_pread64, fd, buffer, count, offset);
}

ssize_t pread(int fd, void *buffer, size_t count, off_t offset) {
    return pread64(fd, buffer, count, offset);
}
