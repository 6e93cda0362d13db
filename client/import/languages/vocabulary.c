/* SPDX-License-Identifier: MPL-2.0 */
/* vocabulary.c - Search the table that vocabulary.py generates. */
#include "client/import/languages/vocabulary.h"

#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#include "client/import/languages/key.h"

struct list {
    const char *section;
    const char *name;
    bool has_stems;
};

/* Entries are sorted by key.  They hold no pointers, so loading the program costs nothing. */
struct entry {
    uint32_t key; /* an offset in keys */
    uint16_t list;
    bool stem; /* also matches inside a longer word */
    int rank;
    uint64_t languages;
};

#include "client/import/languages/vocabulary_table.h"

static int compare_lists(const void *a, const void *b)
{
    const struct list *left = a;
    const struct list *right = b;
    const int order = strcmp(left->section, right->section);

    return order != 0 ? order : strcmp(left->name, right->name);
}

static size_t list_number(const char *name)
{
    const char *dot = strchr(name, '.');
    char section[32] = "words";
    const struct list wanted = { section, dot == NULL ? name : dot + 1, false };
    const struct list *found;

    if (dot != NULL)
        (void)slice_copy_text(slice_of(name, (size_t)(dot - name)), section, sizeof section);
    found = bsearch(&wanted, lists, COUNT_OF(lists), sizeof lists[0], compare_lists);
    ASSERT(found != NULL);
    return (size_t)(found - lists);
}

static const char *key_at(size_t entry)
{
    return keys + entries[entry].key;
}

/* Return the first entry whose key is not below the first `size` bytes of key. */
static size_t lower_bound(const char *key, size_t size)
{
    size_t from = 0;

    for (size_t to = COUNT_OF(entries); from < to;) {
        const size_t middle = (from + to) / 2;

        if (strncmp(key_at(middle), key, size) < 0)
            from = middle + 1;
        else
            to = middle;
    }
    return from;
}

static bool starts_with(size_t entry, const char *key, size_t size)
{
    return entry < COUNT_OF(entries) && strncmp(key_at(entry), key, size) == 0;
}

/* Find the entry of a list that has exactly this key, from `first` on. */
static const struct entry *find_entry(size_t first, const char *key, size_t size, size_t list)
{
    for (size_t i = first; starts_with(i, key, size) && key_at(i)[size] == '\0'; i++)
        if (entries[i].list == list)
            return &entries[i];
    return NULL;
}

bool vocabulary_has(const char *list, struct slice text)
{
    const size_t number = list_number(list);
    struct vocabulary_key key;
    size_t size;

    if (!vocabulary_key(text, &key))
        return false;
    size = strlen(key.text);
    return find_entry(lower_bound(key.text, size), key.text, size, number) != NULL;
}

/* Check for a letter of Thai, Lao, Burmese, Korean, Khmer, Japanese or Chinese. */
static bool needs_no_spaces(ucs4_t character)
{
    return (character >= 0xe00 && character < 0x1200) ||
           (character >= 0x1780 && character < 0x1800) ||
           (character >= 0x3000 && character < 0xa000);
}

/* Mark the offsets in the key at which a word may begin or end. */
static void find_gaps(const struct vocabulary_key *key, bool out_gaps[VOCABULARY_KEY_SIZE])
{
    const size_t size = strlen(key->text);

    memset(out_gaps, 0, VOCABULARY_KEY_SIZE * sizeof out_gaps[0]);
    out_gaps[0] = true;
    for (size_t i = 0; i < key->word_count; i++)
        out_gaps[key->word_end[i]] = true;
    for (size_t at = 0, step; at < size; at += step) {
        ucs4_t character;

        step = 1;
        if ((uint8_t)key->text[at] < 0xe0)
            continue;
        step = (size_t)u8_mbtouc(&character, (const uint8_t *)key->text + at, size - at);
        if (needs_no_spaces(character))
            out_gaps[at] = out_gaps[at + step] = true;
    }
}

static bool is_one_word(const bool *gaps, size_t begin, size_t end)
{
    while (++begin < end)
        if (gaps[begin])
            return false;
    return true;
}

/* A Bloom filter of the beginnings of each list's keys.  It spares most binary searches, so
 * that the notes of every row can be searched. */
#define FILTER_BITS 19
static uint8_t filter[(1 << FILTER_BITS) / 8];

static uint32_t hash_on(uint32_t hash, char byte)
{
    return (hash ^ hash >> 15 ^ (uint8_t)byte) * 2654435761u;
}

static bool filter_has(uint32_t hash)
{
    hash >>= 32 - FILTER_BITS;
    return (filter[hash / 8] >> hash % 8 & 1) != 0;
}

/* Add a list unless the filter has it, and return the hash that its keys start from.  A whole
 * key is added with its terminating NUL. */
static uint32_t filter_add(size_t list)
{
    static bool added[COUNT_OF(lists)];
    const uint32_t start = (uint32_t)(list + 1) << 8;

    for (size_t i = 0; !added[list] && i < COUNT_OF(entries); i++) {
        const char *byte = key_at(i);
        uint32_t hash = start;

        if (entries[i].list != list)
            continue;
        do {
            uint32_t bit;

            hash = hash_on(hash, *byte);
            bit = hash >> (32 - FILTER_BITS);
            filter[bit / 8] |= (uint8_t)(1 << bit % 8);
        } while (*byte++ != '\0');
    }
    added[list] = true;
    return start;
}

static bool find_part(const char *list, struct slice text, bool anywhere)
{
    const size_t number = list_number(list);
    const uint32_t start = filter_add(number);
    bool gaps[VOCABULARY_KEY_SIZE];
    struct vocabulary_key key;
    size_t size;

    (void)vocabulary_key(text, &key);
    find_gaps(&key, gaps);
    size = strlen(key.text);
    for (size_t begin = 0; begin < (anywhere ? size : 1); begin++) {
        uint32_t hash = start;

        if ((!gaps[begin] && !lists[number].has_stems) || (key.text[begin] & 0xc0) == 0x80)
            continue;
        for (size_t end = begin + 1;
             end <= size && filter_has(hash = hash_on(hash, key.text[end - 1])); end++) {
            const bool whole = gaps[begin] && gaps[end];
            const struct entry *entry;

            if (!filter_has(hash_on(hash, '\0')) || (!whole && !lists[number].has_stems))
                continue;
            entry = find_entry(lower_bound(key.text + begin, end - begin), key.text + begin,
                               end - begin, number);
            if (entry != NULL && (whole || (entry->stem && is_one_word(gaps, begin, end))))
                return true;
        }
    }
    return false;
}

bool vocabulary_within(const char *list, struct slice text)
{
    return find_part(list, text, true);
}

bool vocabulary_begins(const char *list, struct slice text)
{
    return find_part(list, text, false);
}

static bool is_covered(const char *const *names, const char *key, size_t size, bool is_word)
{
    if (strspn(key, "0123456789") >= size)
        return true;
    for (size_t i = 0; names[i] != NULL; i++)
        if (find_entry(lower_bound(key, size), key, size, list_number(names[i])) != NULL ||
            (is_word && vocabulary_within(names[i], slice_of(key, size))))
            return true;
    return false;
}

bool vocabulary_covers(const char *const *names, struct slice text)
{
    bool reached[VOCABULARY_KEY_SIZE] = { true };
    bool gaps[VOCABULARY_KEY_SIZE];
    struct vocabulary_key key;

    if (!vocabulary_key(text, &key))
        return false;
    const size_t size = strlen(key.text);

    find_gaps(&key, gaps);
    for (size_t begin = 0; begin < size; begin++)
        for (size_t end = begin + 1; end <= size && reached[begin]; end++)
            reached[end] |= gaps[end] && is_covered(names, key.text + begin, end - begin,
                                                    is_one_word(gaps, begin, end));
    return reached[size];
}

/* The sieve holds the first letters of each key, up to 8 bytes.  A window of that size slides
 * over the text.  Its last 3 bytes give the sizes of the starts that end so, and only those are
 * tried. */
#define SIEVE_SIZE_MIN 3
#define SIEVE_SIZE_MAX 8

static size_t sieve_slot(uint64_t window, size_t size)
{
    return (size_t)((window << (64 - 8 * size) >> (64 - 8 * size)) * 0x9e3779b97f4a7c15u >>
                    (64 - VOCABULARY_SIEVE_BITS));
}

void vocabulary_sieve_add(struct vocabulary_sieve *sieve, const char *list)
{
    const size_t number = list_number(list);

    for (size_t i = 0; i < COUNT_OF(entries); i++) {
        uint64_t window = 0;
        size_t size = 0;

        if (entries[i].list != number)
            continue;
        for (; size < SIEVE_SIZE_MAX && (uint8_t)key_at(i)[size] >= 'a'; size++)
            window = window << 8 | (uint8_t)key_at(i)[size];
        if (size < SIEVE_SIZE_MIN) {
            sieve->has_short = true;
            continue;
        }
        sieve->sizes[sieve_slot(window, SIEVE_SIZE_MIN)] |=
            (uint8_t)(1 << (size - SIEVE_SIZE_MIN));
        sieve->starts[sieve_slot(window, size)] = true;
    }
}

static inline bool sieve_has(const struct vocabulary_sieve *sieve, uint64_t window)
{
    unsigned sizes = sieve->sizes[sieve_slot(window, SIEVE_SIZE_MIN)];

    for (size_t size = SIEVE_SIZE_MIN; sizes != 0; size++, sizes >>= 1)
        if ((sizes & 1) != 0 && sieve->starts[sieve_slot(window, size)])
            return true;
    return false;
}

bool vocabulary_sieve_rules_out(const struct vocabulary_sieve *sieve, struct slice text)
{
    struct vocabulary_key key;
    uint64_t window = 0;

    if (!vocabulary_key(text, &key))
        return false;
    for (const char *byte = key.text; *byte != '\0'; byte++) {
        window = window << 8 | (uint8_t)*byte;
        if (sieve_has(sieve, window))
            return false;
    }
    return !sieve->has_short;
}

bool vocabulary_sieve_rules_out_ascii(const struct vocabulary_sieve *sieve, struct slice text)
{
    uint64_t window = 0;

    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        const uint8_t small = byte | 0x20;

        if (small >= 'a' && small <= 'z') {
            window = window << 8 | small;
            if (sieve_has(sieve, window))
                return false;
        } else if (byte >= 0x80)
            return false;
    }
    return !sieve->has_short;
}

size_t vocabulary_meanings(const char *section, struct slice text,
                           struct vocabulary_meaning out_meanings[VOCABULARY_MEANINGS_MAX])
{
    struct vocabulary_key key;
    size_t count = 0;
    size_t size;

    if (!vocabulary_key(text, &key))
        return 0;
    size = strlen(key.text) + 1;
    for (size_t i = lower_bound(key.text, size); starts_with(i, key.text, size); i++) {
        const struct list *list = &lists[entries[i].list];

        if (strcmp(list->section, section) == 0 && count < VOCABULARY_MEANINGS_MAX)
            out_meanings[count++] = (struct vocabulary_meaning){ list->name, entries[i].rank,
                                                                 entries[i].languages };
    }
    return count;
}

const char *vocabulary_in(const char *section, struct slice text, uint64_t likely)
{
    struct vocabulary_meaning meanings[VOCABULARY_MEANINGS_MAX];
    const size_t count = vocabulary_meanings(section, text, meanings);
    const char *found = "";

    if (count == 1)
        return meanings[0].list;
    for (size_t i = 0; i < count; i++) {
        if ((meanings[i].languages & likely) == 0)
            continue;
        if (found[0] != '\0')
            return "";
        found = meanings[i].list;
    }
    return found;
}

static _Thread_local uint64_t preferred; /* the API looks up countries during an import */

void vocabulary_prefer(uint64_t likely)
{
    preferred = likely;
}

uint64_t vocabulary_preferred(void)
{
    return preferred;
}

const char *vocabulary_only(const char *section, struct slice text)
{
    return vocabulary_in(section, text, preferred);
}

uint64_t vocabulary_language(const char *code)
{
    for (size_t i = 0; i < COUNT_OF(languages); i++)
        if (strcmp(languages[i], code) == 0)
            return UINT64_C(1) << i;
    return 0;
}
