/* SPDX-License-Identifier: MPL-2.0 */
/* check.c - Walk the pages of a data file as LMDB would, but with pread() instead of a memory
 * map.
 *
 * The format is that of LMDB 0.9 (see mdb.c, from "Page header" on). The first two pages are
 * meta pages, and the one with the newer transaction is current. It points to two trees: the
 * list of free pages, and the list of tables. Each table is a tree of its own.
 *
 * This file checks what LMDB relies on. Every page must lie within the file, have the expected
 * number and kind, be used only once, and contain its entries. The code that reads the entries
 * checks their contents.
 *
 * Nearly all pages are leaves of tables. They are read last, in file order and in large
 * runs. */
#include "daemon/io/store/check.h"

#include "daemon/io/file.h"
#include "daemon/io/notify.h"

#include <errno.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define META_MAGIC 0xBEEFC0DEu
#define META_VERSION 1
#define NO_ROOT SIZE_MAX
#define PAGE_SIZE_MIN 256
#define PAGE_SIZE_MAX 65536
#define KEY_SIZE_MAX 511
#define LEVELS_MAX 32 /* the depth that LMDB's cursors support */
#define RUN_SIZE PAGE_SIZE_MAX

enum { PAGE_BRANCH = 0x01, PAGE_LEAF = 0x02, PAGE_OVERFLOW = 0x04, PAGE_META = 0x08 };
#define PAGE_KINDS (PAGE_BRANCH | PAGE_LEAF | PAGE_OVERFLOW | PAGE_META)
enum { NODE_BIG = 0x01, NODE_TABLE = 0x02 };
enum tree_kind { TREE_FREE_LIST, TREE_OF_TABLES, TREE_TABLE };

struct page {
    size_t number;
    uint16_t unused;
    uint16_t flags;
    /* end of the offset array; on overflow pages, with `upper`, the page count */
    uint16_t lower;
    uint16_t upper; /* start of the entries */
};
struct node { /* followed by the key, then the value */
#if __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
    uint16_t low;
    uint16_t high;
#else
    uint16_t high;
    uint16_t low;
#endif
    uint16_t flags;
    uint16_t key_size;
};
struct tree {
    uint32_t page_size; /* used only in a meta page's first tree */
    uint16_t flags;
    uint16_t depth;
    size_t page_counts[3];
    size_t entries;
    size_t root;
};
struct meta {
    uint32_t magic;
    uint32_t version;
    void *address;
    size_t map_size;
    struct tree free;
    struct tree tables;
    size_t last_page;
    size_t transaction;
};

struct check {
    int fd;
    size_t page_size;
    size_t page_count;
    uint8_t *used;         /* one bit per page */
    uint8_t *leaves;       /* one bit per page: table leaves that remain to be read */
    size_t entries_stated; /* by all tables together */
    size_t entries_found;
    uint8_t *level[LEVELS_MAX];
};

static void check_done(struct check *check)
{
    free(check->used);
    free(check->leaves);
    for (size_t i = 0; i < LEVELS_MAX; i++)
        free(check->level[i]);
}

static enum status read_at(const struct check *check, uint64_t offset, void *out, size_t size)
{
    const int error = file_read_at(check->fd, out, size, offset);

    notify_alive(); /* the whole check can take minutes */
    return error == 0 ? OK : error == ENOENT ? STORE_DAMAGED : status_of_errno(error);
}

static bool use_page(struct check *check, size_t number)
{
    uint8_t *byte;

    if (number >= check->page_count)
        return false;
    byte = &check->used[number / 8];
    if (*byte & 1u << number % 8)
        return false;
    *byte |= (uint8_t)(1u << number % 8);
    return true;
}

/* Check a value that is stored on consecutive overflow pages. Only the first has a header. */
static enum status check_long_value(struct check *check, size_t first, size_t size)
{
    const size_t pages = (sizeof(struct page) + size - 1) / check->page_size + 1;
    uint32_t stated;
    struct page page;
    uint8_t last;
    enum status status;

    for (size_t i = 0; i < pages; i++)
        if (!use_page(check, first + i))
            return STORE_DAMAGED;
    if ((status = read_at(check, (uint64_t)first * check->page_size, &page, sizeof page)) !=
            OK ||
        (status = read_at(check, (uint64_t)(first + pages) * check->page_size - 1, &last, 1)) !=
            OK)
        return status;
    memcpy(&stated, &page.lower, sizeof stated);
    return page.number == first && (page.flags & PAGE_KINDS) == PAGE_OVERFLOW && stated >= pages
               ? OK
               : STORE_DAMAGED;
}

/* Check a list of free pages, which is a count followed by page numbers. LMDB will overwrite
 * these pages, so none may be in use. */
static enum status check_free_pages(struct check *check, const uint8_t *list, size_t size)
{
    size_t count;
    size_t number;

    if (size < sizeof count)
        return STORE_DAMAGED;
    memcpy(&count, list, sizeof count);
    if (count > size / sizeof number - 1)
        return STORE_DAMAGED;
    for (size_t i = 1; i <= count; i++) {
        memcpy(&number, list + i * sizeof number, sizeof number);
        if (!use_page(check, number))
            return STORE_DAMAGED;
    }
    return OK;
}

static enum status check_long_list(struct check *check, size_t first, size_t size)
{
    uint8_t *list = malloc(size);
    enum status status = list == NULL ? NO_MEMORY : OK;

    if (status == OK)
        status = read_at(check, (uint64_t)first * check->page_size + sizeof(struct page), list,
                         size);
    if (status == OK)
        status = check_free_pages(check, list, size);
    free(list);
    return status;
}

static enum status check_tree(struct check *check, const struct tree *tree, enum tree_kind kind,
                              size_t level);

/* `room` is the number of bytes from the start of the node to the end of the page. */
static enum status check_entry(struct check *check, const uint8_t *at, size_t room,
                               enum tree_kind kind, size_t level)
{
    struct node node;
    struct tree table;
    size_t first;
    size_t size;
    size_t held;
    enum status status;

    memcpy(&node, at, sizeof node);
    size = (size_t)node.high << 16 | node.low;
    held = node.flags == NODE_BIG ? sizeof first : size;
    at += sizeof node + node.key_size;
    if (node.key_size == 0 || node.key_size > KEY_SIZE_MAX ||
        sizeof node + node.key_size + held > room)
        return STORE_DAMAGED;
    if (node.flags == NODE_BIG) {
        memcpy(&first, at, sizeof first);
        status = check_long_value(check, first, size);
        return status == OK && kind == TREE_FREE_LIST ? check_long_list(check, first, size)
                                                      : status;
    }
    if (kind == TREE_FREE_LIST)
        return node.flags == 0 ? check_free_pages(check, at, size) : STORE_DAMAGED;
    if (node.flags != NODE_TABLE || kind != TREE_OF_TABLES)
        return node.flags == 0 ? OK : STORE_DAMAGED;
    if (size != sizeof table)
        return STORE_DAMAGED;
    memcpy(&table, at, sizeof table);
    check->entries_stated += table.entries;
    return check_tree(check, &table, TREE_TABLE, level + 1);
}

static enum status check_page(struct check *check, size_t number, size_t depth,
                              enum tree_kind kind, size_t level);

/* `depth` is the number of levels from this page down, so 1 for a leaf. */
static enum status check_bytes(struct check *check, const uint8_t *bytes, size_t number,
                               size_t depth, enum tree_kind kind, size_t level)
{
    enum status status = OK;
    struct page page;
    struct node node;
    uint16_t at;

    memcpy(&page, bytes, sizeof page);
    if (page.number != number ||
        (page.flags & PAGE_KINDS) != (depth == 1 ? PAGE_LEAF : PAGE_BRANCH) ||
        page.lower <= sizeof page || page.lower > page.upper || page.upper > check->page_size)
        return STORE_DAMAGED;
    for (size_t place = sizeof page; place + 1 < page.lower && status == OK;
         place += sizeof at) {
        memcpy(&at, bytes + place, sizeof at);
        if (at < page.upper || at + sizeof node > check->page_size)
            return STORE_DAMAGED;
        if (depth == 1) {
            check->entries_found += kind == TREE_TABLE;
            status = check_entry(check, bytes + at, check->page_size - at, kind, level);
            continue;
        }
        memcpy(&node, bytes + at, sizeof node);
        if (at + sizeof node + node.key_size > check->page_size)
            return STORE_DAMAGED;
        number = (size_t)node.high << 16 | node.low;
        if (sizeof number > 4)
            number |= (size_t)((uint64_t)node.flags << 32);
        status = check_page(check, number, depth - 1, kind, level + 1);
    }
    return status;
}

static enum status check_page(struct check *check, size_t number, size_t depth,
                              enum tree_kind kind, size_t level)
{
    enum status status;

    if (level >= LEVELS_MAX || !use_page(check, number))
        return STORE_DAMAGED;
    if (depth == 1 && kind == TREE_TABLE) {
        check->leaves[number / 8] |= (uint8_t)(1u << number % 8);
        return OK;
    }
    if (check->level[level] == NULL && (check->level[level] = malloc(check->page_size)) == NULL)
        return NO_MEMORY;
    status = read_at(check, (uint64_t)number * check->page_size, check->level[level],
                     check->page_size);
    return status == OK ? check_bytes(check, check->level[level], number, depth, kind, level)
                        : status;
}

static bool is_leaf(const struct check *check, size_t number)
{
    return number < check->page_count && (check->leaves[number / 8] & 1u << number % 8) != 0;
}

/* Read only the leaves themselves. A free page between them may never have been written. */
static enum status check_leaves(struct check *check)
{
    const size_t size = check->page_size;
    uint8_t *run = malloc(RUN_SIZE);
    enum status status = run == NULL ? NO_MEMORY : OK;

    for (size_t first = 0; first < check->page_count && status == OK;) {
        size_t count = 0;

        while ((count + 1) * size <= RUN_SIZE && is_leaf(check, first + count))
            count++;
        if (count != 0)
            status = read_at(check, (uint64_t)first * size, run, count * size);
        for (size_t i = 0; i < count && status == OK; i++)
            status = check_bytes(check, run + i * size, first + i, 1, TREE_TABLE, 0);
        first += count != 0 ? count : 1;
    }
    free(run);
    return status;
}

static enum status check_tree(struct check *check, const struct tree *tree, enum tree_kind kind,
                              size_t level)
{
    if (tree->root == NO_ROOT)
        return OK;
    if (tree->depth == 0 || tree->depth > LEVELS_MAX || level >= LEVELS_MAX)
        return STORE_DAMAGED;
    return check_page(check, tree->root, tree->depth, kind, level);
}

/* Get the newer of the two meta pages. */
static enum status read_meta(struct check *check, struct meta *out_meta)
{
    struct {
        struct page page;
        struct meta meta;
    } found[2];
    enum status status;

    if ((status = read_at(check, 0, &found[0], sizeof found[0])) != OK)
        return status;
    check->page_size = found[0].meta.free.page_size;
    if (check->page_size < PAGE_SIZE_MIN || check->page_size > PAGE_SIZE_MAX ||
        (check->page_size & (check->page_size - 1)) != 0)
        return STORE_DAMAGED;
    if ((status = read_at(check, check->page_size, &found[1], sizeof found[1])) != OK)
        return status;
    for (size_t i = 0; i < 2; i++)
        if ((found[i].page.flags & PAGE_KINDS) != PAGE_META ||
            found[i].meta.magic != META_MAGIC ||
            found[i].meta.free.page_size != check->page_size)
            return STORE_DAMAGED;
    *out_meta = found[found[1].meta.transaction > found[0].meta.transaction].meta;
    return OK;
}

bool check_is_foreign(int fd)
{
    const struct check check = { .fd = fd };
    const size_t other = sizeof(struct page) - sizeof(size_t) + (sizeof(size_t) == 8 ? 4 : 8);
    uint32_t magic;

    return read_at(&check, other, &magic, sizeof magic) == OK && magic == META_MAGIC;
}

static enum status check_all(struct check *check)
{
    struct stat found;
    struct meta meta;
    enum status status;

    if ((status = read_meta(check, &meta)) != OK)
        return status;
    if (meta.version != META_VERSION)
        return OK;
    /* The last pages may never have been written, if the transaction that allocated them also
     * freed them. */
    if (fstat(check->fd, &found) != 0)
        return status_of_errno(errno);
    if (meta.last_page < 1 || meta.last_page > meta.map_size / check->page_size)
        return STORE_DAMAGED;
    check->page_count = meta.last_page + 1;
    if ((check->used = calloc(check->page_count / 8 + 1, 1)) == NULL ||
        (check->leaves = calloc(check->page_count / 8 + 1, 1)) == NULL)
        return NO_MEMORY;
    check->used[0] = 3; /* the two meta pages */
    if ((status = check_tree(check, &meta.free, TREE_FREE_LIST, 0)) != OK ||
        (status = check_tree(check, &meta.tables, TREE_OF_TABLES, 0)) != OK)
        return status;
    status = check_leaves(check);
    /* A leaf from another moment is well-formed, but seldom has as many entries. */
    return status == OK && check->entries_found != check->entries_stated ? STORE_DAMAGED
                                                                         : status;
}

enum status check_pages(int fd)
{
    struct check check = { .fd = fd };
    const enum status status = check_all(&check);

    check_done(&check);
    return status;
}
