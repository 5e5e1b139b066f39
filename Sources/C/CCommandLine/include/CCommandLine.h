// What a program has from its start to its end: its words, its standard streams, the lines it says, its last ones.

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// The words that the program was started with, its own name first.
char *const *command_line_words(void);
/// How many they are.
int command_line_count(void);
/// The commit that it was built from, as Package.swift was told.
const char *program_commit(void);

/// Starts the thread that writes lines (Lines.c); false when the system gives none.
bool lines_start(void);
/// Hands a line to that thread, and never waits. If there is no room for it, or no place where it goes, `worth` lines count as lost.
void lines_put(int descriptor, const char *bytes, size_t count, size_t worth);
/// How many lines were lost since they were last told of; 0 as long as there is little room to tell it.
size_t lines_lost(void);
/// Whether lines are still on their way; also for signal handlers.
bool lines_are_waiting(void);
/// Waits until no lines are on their way, at most so long; says whether none is.
bool lines_wait(int milliseconds);
/// Writes on this thread, and waits for the reader, but no longer once a signal was handled.
void lines_write_now(int descriptor, const char *bytes, size_t count);
/// The errno with which `lines_write_now` last failed on standard output; 0 if it never did.
int lines_output_error(void);
/// Whether `lines_write_now` has written all that it was given for standard output.
bool lines_output_is_whole(void);
/// Whether the program was started without standard output, so that /dev/null stands in for it (Streams.c).
bool streams_output_was_closed(void);

/// From now on a crash is told on standard error, in a few lines that begin with "crash: " (Crash.c).
///
/// - Parameter program: its name and version.
void crash_report_start(const char *program);
/// From now on SIGQUIT is answered with such lines, which begin with "state: ", and then with a SIGUSR2 to the program itself, which
/// must not end it.
void state_report_start(void);
/// Where the program notes what it handles: the request's code, or -1 before that is read, -2 for gossip, -3 for HTTP, and less for
/// nothing; and the number of its connection, 0 while there is none.
void crash_report_request(const int32_t *code, const uint64_t *connection);

/// Ends the program with status 0 after so many seconds, if it still runs then: a disk that hangs is not waited for.
void end_at_the_latest_in(unsigned seconds);

/// Replaces this process by the program that the command line names from `first_word` on. The kernel kills it when `parent` ends.
void execute_as_child_of(int parent, int first_word);
