// The last lines of a program that crashed: what it was, where it was, what it was doing. No names and no values, since they
// are the users'. Then the signal takes its course, so that exit statuses, core files and other tools' reports stay as they are.
//
// In a signal handler the heap, the locks and the stack may be broken, so nothing here needs them: a stack of its own, write, and
// glibc's and libgcc's functions for just this (_dl_find_object and, upon it, the unwinder take no lock and no memory).

#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <errno.h>
#include <link.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/auxv.h>
#include <time.h>
#include <unistd.h>
#include <ucontext.h>
#include <unwind.h>

#include "CCommandLine.h"

enum {
    // Frames that are told: enough to get from a decoder to the loop.
    frame_limit = 48,
    // How long lines from before may take to leave, in steps of 10 ms.
    patience = 100,
};

static const int fatal[] = {SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV, SIGSYS};
enum { fatal_count = sizeof fatal / sizeof *fatal };
static struct sigaction before[fatal_count];

// What the lines begin with.
static const char *kind = "crash: ";
static char program[128];
static char build[2 * 32 + 1] = "unknown";
static const int32_t *request_code;
static const uint64_t *request_connection;

// One line, written as a whole.
static char line[2048];
static size_t used;

static void say(const char *text) {
    while (*text && used < sizeof line - 1) line[used++] = *text++;
}

static void say_number(uint64_t number, unsigned base) {
    char digits[20];
    int count = 0;
    do digits[count++] = "0123456789abcdef"[number % base];
    while (number /= base);
    if (base == 16) say("0x");
    while (count > 0 && used < sizeof line - 1) line[used++] = digits[--count];
}

static void end_line(void) {
    line[used++] = '\n';
    // Whoever does not read gets no last lines, rather than a process that never ends.
    struct pollfd reader = {STDERR_FILENO, POLLOUT, 0};
    if (poll(&reader, 1, 100) > 0 && write(STDERR_FILENO, line, used) < 0) {}
    used = 0;
}

static void say_place(uintptr_t address) {
    struct dl_find_object object;
    say(" ");
    if (_dl_find_object((void *)address, &object) != 0) return say_number(address, 16);
    const char *path = object.dlfo_link_map->l_name, *slash = strrchr(path, '/');
    // The program itself has no name; its places are those in the file.
    if (*path) {
        say(slash ? slash + 1 : path);
        say("+");
    }
    say_number(address - object.dlfo_link_map->l_addr, 16);
}

// The DWARF number of the frame pointer register.
#ifdef __aarch64__
enum { frame_pointer_register = 29 };
#else
enum { frame_pointer_register = 6 };
#endif

struct walk {
    int frames;
    bool has_begun;
    // The registers of the last frame that the unwinder reached. The frame pointer is 0 if the trace is complete.
    uintptr_t frame_pointer, stack_pointer;
};

static _Unwind_Reason_Code say_frame(struct _Unwind_Context *context, void *data) {
    struct walk *walk = data;
    int was_interrupted = 0;
    uintptr_t address = _Unwind_GetIPInfo(context, &was_interrupted);
    // The first ones are this very handler's.
    if (was_interrupted) walk->has_begun = true;
    if (!walk->has_begun) return _URC_NO_REASON;
    walk->frame_pointer = 0;
    if (address == 0 || walk->frames++ == frame_limit) return _URC_END_OF_STACK;
    walk->frame_pointer = _Unwind_GetGR(context, frame_pointer_register);
    walk->stack_pointer = _Unwind_GetCFA(context);
    // Callers go on behind their call, which may be another line, or another function.
    say_place(was_interrupted ? address : address - 1);
    return _URC_NO_REASON;
}

// Continues a trace where the unwinder stopped. The functions that Swift generates (outlined copies, value witnesses, metadata
// accessors) have no unwind tables, but Swift code keeps frame pointers. C libraries may not, so each pointer is checked.
static void follow_frame_pointers(struct walk *walk) {
    // The kernel puts these random bytes above the main thread's frames, and glibc puts a thread's descriptor above its frames.
    uintptr_t top = gettid() == getpid() ? getauxval(AT_RANDOM) : (uintptr_t)pthread_self();
    uintptr_t bottom = walk->stack_pointer, at = walk->frame_pointer;
    const struct frame { uintptr_t caller, return_address; } *frame;
    struct dl_find_object object;
    while (at >= bottom && at <= top - sizeof *frame && at % sizeof at == 0 && walk->frames++ < frame_limit) {
        frame = (const struct frame *)at;
        if (_dl_find_object((void *)frame->return_address, &object) != 0) return;
        say_place(frame->return_address - 1);
        bottom = at + sizeof *frame;
        at = frame->caller;
    }
}

static void report(int number, const siginfo_t *info) {
    say(kind);
    say(program);
    say(", build ");
    say(build);
    say(", signal ");
    say_number(number, 10);
    say(" (");
    say(sigdescr_np(number));
    say(")");
    if (info->si_code == SI_USER) {
        say(" from process ");
        say_number(info->si_pid, 10);
    } else if (number == SIGSEGV || number == SIGBUS) {
        say(" at address ");
        say_number((uintptr_t)info->si_addr, 16);
    }
    end_line();

    if (gettid() != getpid()) {
        say(kind);
        say("not on the main thread; that one was handling ");
    } else {
        say(kind);
        say("while handling ");
    }
    int32_t code = request_code ? *request_code : INT32_MIN;
    if (code >= 0) {
        say("request code ");
        say_number(code, 10);
    } else {
        say(code == -1 ? "an unread request" : code == -2 ? "gossip" : code == -3 ? "an HTTP request" : "no request");
    }
    if (request_connection && *request_connection != 0) {
        say(" of connection ");
        say_number(*request_connection, 10);
    }
    end_line();

    // Last, for a broken stack may end it here.
    say(kind);
    say("in");
    struct walk walk = {0};
    _Unwind_Backtrace(say_frame, &walk);
    if (walk.frame_pointer != 0) follow_frame_pointers(&walk);
    end_line();
}

// Sanitizers have reports of their own, and so has Swift where its toolchain is. Such a handler finds what the system would give it.
static void hand_on(const struct sigaction *other, int number, siginfo_t *info, void *context) {
    if (other->sa_handler == SIG_DFL || other->sa_handler == SIG_IGN) return;
    sigset_t mask;
    sigorset(&mask, &((ucontext_t *)context)->uc_sigmask, &other->sa_mask);
    if (!(other->sa_flags & SA_NODEFER)) sigaddset(&mask, number);
    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    if (other->sa_flags & SA_SIGINFO) {
        other->sa_sigaction(number, info, context);
    } else {
        other->sa_handler(number);
    }
}

static void crashed(int number, siginfo_t *info, void *context) {
    static atomic_int reporter;
    int other = 0;
    if (atomic_compare_exchange_strong(&reporter, &other, gettid())) {
        struct timespec moment = {0, 10000000};
        for (int step = 0; step < patience && lines_are_waiting(); step++) nanosleep(&moment, NULL);
        report(number, info);
    } else if (other != gettid()) {
        // The other one ends the process.
        while (true) pause();
    }
    for (int index = 0; index < fatal_count; index++) signal(fatal[index], SIG_DFL);
    for (int index = 0; index < fatal_count; index++) {
        if (fatal[index] == number) hand_on(&before[index], number, info, context);
    }
    signal(number, SIG_DFL);
    // A fault comes again by itself when this returns. What was sent, or came behind an instruction, must be sent again, and a
    // container's first process would outlive that.
    if (info->si_code > 0 && number != SIGTRAP && number != SIGSYS) return;
    if (getpid() == 1) _exit(128 + number);
    raise(number);
}

// The number that the linker gave this very build, for which the packages' symbols are kept.
static int find_build(struct dl_phdr_info *info, size_t size, void *nothing) {
    for (int index = 0; index < info->dlpi_phnum; index++) {
        const ElfW(Phdr) *segment = &info->dlpi_phdr[index];
        if (segment->p_type != PT_NOTE) continue;
        const char *at = (const char *)info->dlpi_addr + segment->p_vaddr, *end = at + segment->p_memsz;
        while (at + sizeof(ElfW(Nhdr)) <= end) {
            const ElfW(Nhdr) *note = (const ElfW(Nhdr) *)at;
            const char *name = at + sizeof *note, *content = name + ((note->n_namesz + 3) & ~3u);
            at = content + ((note->n_descsz + 3) & ~3u);
            if (note->n_type != NT_GNU_BUILD_ID || memcmp(name, "GNU", 4) != 0) continue;
            for (size_t byte = 0; byte < note->n_descsz && 2 * byte + 2 < sizeof build; byte++) {
                build[2 * byte] = "0123456789abcdef"[(unsigned char)content[byte] >> 4];
                build[2 * byte + 1] = "0123456789abcdef"[content[byte] & 15];
            }
            return 1;
        }
    }
    // The first object is the program.
    return 1;
}

void crash_report_start(const char *name) {
    // Where the stack has run out, this one has not. Sanitizers bring their own.
    static char stack[64 << 10];
    stack_t own = {.ss_sp = stack, .ss_size = sizeof stack}, present;
    if (sigaltstack(NULL, &present) == 0 && (present.ss_flags & SS_DISABLE)) sigaltstack(&own, NULL);
    strncpy(program, name, sizeof program - 1);
    dl_iterate_phdr(find_build, NULL);
    struct sigaction action = {.sa_sigaction = crashed, .sa_flags = SA_SIGINFO | SA_ONSTACK};
    sigfillset(&action.sa_mask);
    for (int index = 0; index < fatal_count; index++) sigaction(fatal[index], &action, &before[index]);
}

// Java's virtual machine answers SIGQUIT with what its threads are doing, and goes on. This works also while a loop hangs.
static void asked(int number, siginfo_t *info, void *context) {
    (void)context;
    int error = errno;
    kind = "state: ";
    report(number, info);
    kind = "crash: ";
    // The program tells the rest, if it still can.
    kill(getpid(), SIGUSR2);
    errno = error;
}

void state_report_start(void) {
    struct sigaction action = {.sa_sigaction = asked, .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART};
    sigfillset(&action.sa_mask);
    sigaction(SIGQUIT, &action, NULL);
}

void crash_report_request(const int32_t *code, const uint64_t *connection) {
    request_code = code;
    request_connection = connection;
}
