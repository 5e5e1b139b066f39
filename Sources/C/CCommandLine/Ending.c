// A program that has been told to end while a disk, or whoever knows hosts' names, does not answer one of its threads.

#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include "CCommandLine.h"

static void end(int number) {
    static const char text[] = "forced exit: a disk operation or a DNS lookup did not finish\n";
    struct pollfd reader = {STDERR_FILENO, POLLOUT, 0};
    if (poll(&reader, 1, 0) > 0 && write(STDERR_FILENO, text, sizeof text - 1) < 0) {}
    _exit(0);
}

void end_at_the_latest_in(unsigned seconds) {
    signal(SIGALRM, end);
    alarm(seconds);
}
