// Works around a bug of Swift 6.3 in builds for the thread sanitizer. scripts/sanitize links it with --wrap.
//
// Swift reports each inout access to the sanitizer. If a noncopyable struct mutates something through one of its `let` properties,
// Swift passes the struct's first word instead of an address, and the sanitizer crashes. This passes on only addresses on the heap.
// Dropping all reports would hide races on arrays and dictionaries in unoptimised modules.
//
// If that word contains padding, it can look like such an address. Declare the property with `var` then, as `JSONWriter` does.

const void *__sanitizer_get_allocated_begin(const void *address);
void __real___tsan_external_write(void *address, void *caller, void *tag);

void __wrap___tsan_external_write(void *address, void *caller, void *tag) {
    if (__sanitizer_get_allocated_begin(address)) __real___tsan_external_write(address, caller, tag);
}
