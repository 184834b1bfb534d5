/* Compares the functions of the packaged program with those of the C library. */

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#define __real_memcpy memcpy
#define __real_memmove memmove
#include "../../src/dist/memory.c"

void *__real_mi_wmalloc_small(size_t words) { return words == 1 ? calloc(1, sizeof(void *)) : NULL; }

enum { PAGE = 4096 };

/* Any access just outside this page ends the program. */
static void *fenced_page(void) {
    char *pages = mmap(NULL, 3 * PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    assert(pages != MAP_FAILED && mprotect(pages + PAGE, PAGE, PROT_READ | PROT_WRITE) == 0);
    return pages + PAGE;
}

static int sign(int number) { return (number > 0) - (number < 0); }

static void check_comparisons(unsigned char *left, const unsigned char *right, size_t size) {
    assert(__wrap_memcmp(left, right, size) == 0);
    for (size_t at = size; at-- > 0;) {
        left[at] ^= 1 + rand() % 255;
        assert(sign(__wrap_memcmp(left, right, size)) == sign(memcmp(left, right, size)));
    }
}

int main(void) {
    assert(__wrap_mi_wmalloc_small(1) != NULL && __wrap_mi_wmalloc_small(2) == NULL);

    char *from = fenced_page(), *to = fenced_page(), *expected = fenced_page();
    for (size_t size = 0; size < LONG + 2 * SHORT; size++) {
        for (size_t at = 0; at < PAGE; at++) from[at] = rand();
        size_t starts[] = {0, 1, 7, PAGE - size};
        for (int pair = 0; pair < 16; pair++) {
            size_t source = starts[pair / 4], target = starts[pair % 4];
            memcpy(expected, to, PAGE);

            assert(__wrap_memmove(to + target, to + source, size) == to + target);
            memmove(expected + target, expected + source, size);
            assert(memcmp(to, expected, PAGE) == 0);

            assert(__wrap_memcpy(to + target, from + source, size) == to + target);
            memcpy(expected + target, from + source, size);
            assert(memcmp(to, expected, PAGE) == 0);

            check_comparisons((void *)(to + target), (void *)(from + source), size);
        }
    }
}
