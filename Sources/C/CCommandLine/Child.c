// Swift cannot call prctl, which is variadic.

#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "CCommandLine.h"

void execute_as_child_of(int parent, int first_word) {
    char *const *command = command_line_words() + first_word;
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0) {
        // No signal comes if the parent has already ended.
        if (getppid() != parent) _exit(1);
        execv(command[0], command);
    }
    perror(command[0]);
    _exit(127);
}
