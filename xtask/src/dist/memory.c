/* Copies, comparisons and small allocations for the packaged program on x86-64.
 *
 * musl copies with `rep movs`, which is slow to start, and compares byte by byte. Most strings in a
 * catalog are short, so those calls took a large part of its time. The linker's `--wrap` sends
 * them here, and long copies go on to musl.
 *
 * Two blocks that overlap cover any size up to twice their own. For 13 bytes, those are the bytes
 * 0 to 7 and 5 to 12. Nothing outside the given range is read or written.
 */

#include <stddef.h>
#include <stdint.h>

void *__real_memcpy(void *to, const void *from, size_t size);
void *__real_memmove(void *to, const void *from, size_t size);
void *__real_mi_wmalloc_small(size_t words);

#define UNALIGNED __attribute__((aligned(1), may_alias))
typedef uint16_t Bytes2 UNALIGNED;
typedef uint32_t Bytes4 UNALIGNED;
typedef uint64_t Bytes8 UNALIGNED;
typedef char Bytes16 __attribute__((vector_size(16))) UNALIGNED;

enum { SHORT = 32, LONG = 1024 };

#define MOVE_BOTH_ENDS(Block)                                       \
    do {                                                            \
        Block first = *(const Block *)from;                         \
        Block last = *(const Block *)(from + size - sizeof(Block)); \
        *(Block *)to = first;                                       \
        *(Block *)(to + size - sizeof(Block)) = last;               \
    } while (0)

/* Reads everything before it writes, so the ranges may overlap. */
static inline void *move_short(char *to, const char *from, size_t size) {
    if (size >= 16) MOVE_BOTH_ENDS(Bytes16);
    else if (size >= 8) MOVE_BOTH_ENDS(Bytes8);
    else if (size >= 4) MOVE_BOTH_ENDS(Bytes4);
    else if (size >= 2) MOVE_BOTH_ENDS(Bytes2);
    else if (size == 1) *to = *from;
    return to;
}

void *__wrap_memcpy(char *to, const char *from, size_t size) {
    if (size <= SHORT) return move_short(to, from, size);
    if (size > LONG) return __real_memcpy(to, from, size);
    size_t last = size - SHORT;
    for (size_t at = 0; at < last; at += SHORT) move_short(to + at, from + at, SHORT);
    move_short(to + last, from + last, SHORT);
    return to;
}

void *__wrap_memmove(char *to, const char *from, size_t size) {
    return size <= SHORT ? move_short(to, from, size) : __real_memmove(to, from, size);
}

/* The first byte in memory is the lowest of a word, but must count most. */
static inline int order(uint64_t left, uint64_t right) {
    if (left == right) return 0;
    return __builtin_bswap64(left) < __builtin_bswap64(right) ? -1 : 1;
}

/* For 4 to 8 bytes. */
static inline uint64_t both_ends(const unsigned char *bytes, size_t size) {
    return *(const Bytes4 *)bytes | (uint64_t)*(const Bytes4 *)(bytes + size - 4) << 32;
}

int __wrap_memcmp(const unsigned char *left, const unsigned char *right, size_t size) {
    if (size > 8) {
        size_t last = size - 8;
        for (size_t at = 0; at < last; at += 8) {
            int result = order(*(const Bytes8 *)(left + at), *(const Bytes8 *)(right + at));
            if (result != 0) return result;
        }
        return order(*(const Bytes8 *)(left + last), *(const Bytes8 *)(right + last));
    }
    if (size >= 4) return order(both_ends(left, size), both_ends(right, size));
    for (size_t at = 0; at < size; at++) {
        if (left[at] != right[at]) return left[at] - right[at];
    }
    return 0;
}

int __wrap_bcmp(const unsigned char *, const unsigned char *, size_t) __attribute__((alias("__wrap_memcmp")));

/* mimalloc's free blocks are a list, and a new block still starts with the address of the next one.
 * Loading that early spares the next call a cache miss. A prefetch of any other address is harmless. */
void *__wrap_mi_wmalloc_small(size_t words) {
    void **block = __real_mi_wmalloc_small(words);
    if (block != NULL) __builtin_prefetch(*block, 1);
    return block;
}
