// A program may be started without standard streams. The first files it opens would then get their numbers, and what it says
// would go into its own pipes, sockets and data. So the numbers are taken before anything else is opened.

#include <errno.h>
#include <fcntl.h>

#include "CCommandLine.h"

static bool output_was_closed;

bool streams_output_was_closed(void) { return output_was_closed; }

// 101 is the first priority that programs may use.
__attribute__((constructor(101))) static void take_standard_streams(void) {
    for (int number = 0; number <= 2; number++) {
        if (fcntl(number, F_GETFD) != -1 || errno != EBADF) continue;
        if (number == 1) output_was_closed = true;
        // The lowest free number is given, which is this one. Where there is no /dev/null, a folder takes nothing either.
        if (open("/dev/null", O_RDWR) < 0) open("/", O_RDONLY);
    }
}
