// The loop of UniversalHash (Sources/Protocol/Remoting/Checksums) over long texts.
#ifndef HEARSAY_CUNIVERSALHASH_H
#define HEARSAY_CUNIVERSALHASH_H

#include <stddef.h>
#include <stdint.h>

/// Bytes of a text that are taken at a time; it must have as many.
#define HEARSAY_SUM_BLOCK 32

/// Bytes of the key beyond those of the text, whose length is rounded up to whole blocks.
#define HEARSAY_SUM_KEY_REST 8

struct hearsay_sums {
    uint64_t first;
    uint64_t second;
};

/// Both sums of a text under a key, by the widest instructions that this processor has.
struct hearsay_sums hearsay_sum(const void *text, size_t count, const void *key);

/// The same by those that every processor of its kind has.
struct hearsay_sums hearsay_sum_plain(const void *text, size_t count, const void *key);

/// Starts to load the memory at this address, which need not be valid. Hash tables use it, and Swift has no such function.
static inline void hearsay_prefetch(const void *address) { __builtin_prefetch(address); }

#endif
