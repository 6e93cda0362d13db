/* SPDX-License-Identifier: MPL-2.0 */
/* record.h - Define records, their fields and the changes that replicate them.
 *
 * A record is a member, an office, a chapter's entry in the list of chapters (roster) or the
 * like.  Each field has a visibility level (tier): every node, headquarters (HQ) and the owning
 * chapter, or that chapter alone.  The daemon and all clients share these definitions and the
 * helpers for ids, codes and dates.
 *
 * A record has one value in each of the first two tiers, which are the ones sent to other
 * nodes.  A value is a MessagePack map with sorted field names, or nil for a removed record (a
 * tombstone, "removal" in identifiers).  Unknown fields are stored and forwarded byte for
 * byte. */
#ifndef CHAPTERD_PROTO_RECORD_H
#define CHAPTERD_PROTO_RECORD_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"
#include "proto/refusal.h"

enum record_type {
    RECORD_MEMBER = 1,
    RECORD_OFFICE = 2,
    RECORD_INCOME = 3,
    RECORD_CHAPTER = 4,
    RECORD_TALLY = 5,
    RECORD_DAY = 6,
    RECORD_TRANSFER = 7,
    RECORD_RULES = 8,
    RECORD_ERASURE = 9,
    RECORD_ARRIVAL = 10,
    RECORD_DEPARTURE = 11,
    RECORD_PRIVACY = 12,
    RECORD_REMINDER = 13,
    RECORD_CLASSES = 14,
    RECORD_PAYMENT = 15,
    RECORD_SHARE = 16,
    RECORD_SETTINGS = 17,
    RECORD_LOCAL_SETTINGS = 18,
    RECORD_REVOCATION = 19
};

enum tier { TIER_FEDERATION = 0, TIER_HQ = 1, TIER_CHAPTER = 2 };
#define TIERS_PUBLISHED 2
#define TIERS_ALL 3 /* includes the unpublished tier chapter */
/* Bit sets of published tiers. */
#define TIERS_FEDERATION 1u
#define TIERS_HQ 2u
#define TIERS_BOTH 3u
/* Return the first tier in the set that is not below tier, or TIERS_PUBLISHED if there is
 * none. */
static inline int tiers_from(unsigned tiers, int tier)
{
    while (tier < TIERS_PUBLISHED && !(tiers & (1u << tier)))
        tier++;
    return tier;
}
/* NOLINTBEGIN(bugprone-macro-parentheses): a declared name cannot be in parentheses */
#define FOR_TIERS(tier, tiers)                                                                 \
    for (int tier = tiers_from((tiers), 0); tier < TIERS_PUBLISHED;                            \
         tier = tiers_from((tiers), tier + 1))
/* NOLINTEND(bugprone-macro-parentheses) */

enum member_kind { KIND_NONE, KIND_INDIVIDUAL, KIND_ORGANIZATION, KIND_AFFILIATE, KIND_COUNT };
enum member_status {
    MEMBER_NONE,
    MEMBER_ACTIVE,
    MEMBER_PENDING,
    MEMBER_LAPSED,
    MEMBER_SUSPENDED,
    MEMBER_LEFT,
    MEMBER_STATUS_COUNT
};

/* How a chapter's member relates to a record at HQ (application.h).  The numbers are signed in
 * a breakdown. */
enum hq_link { HQ_LINK_NONE, HQ_LINK_HOME, HQ_LINK_EXTRA, HQ_LINK_ENDED, HQ_LINK_COUNT };

/* Convert to and from the names used on the wire and in output.  An unknown input gives NULL or
 * the _NONE value. */
const char *member_kind_name(enum member_kind kind);
enum member_kind member_kind_of(struct slice name);
const char *member_status_name(enum member_status status);
enum member_status member_status_of(struct slice name);
const char *hq_link_name(enum hq_link link);
enum hq_link hq_link_of(struct slice name);
const char *record_type_name(enum record_type type);
/* Write the key "type" with the type's name, or with its number if it is unknown. */
void record_type_write(struct mp_writer *writer, enum record_type type);
bool country_shaped(struct slice text);
const char *tier_name(enum tier tier);

/* One version of a record, at one sequence number, in the tiers that a node holds or sends.
 * The slices point into the message or transaction that they were read from. */
struct change {
    uint64_t seq;
    enum record_type type;
    unsigned tiers; /* the set of published tiers that are present */
    uint8_t id[ID_SIZE];
    uint8_t salt[SALT_SIZE]; /* for tier hq; zeros if that tier is absent */
    struct slice value[TIERS_PUBLISHED];
};

bool value_is_removal(struct slice value); /* true if value is nil */

/* Encode or decode a change.  `tiers` selects the format:
 *   federation only   [type, id, seq, federation value]
 *   hq only           [type, id, seq, salt, hq value]
 *   both              [type, id, seq, federation value, salt, hq value] */
void change_write(struct mp_writer *writer, const struct change *change, unsigned tiers);
void change_read(struct mp_reader *reader, unsigned tiers, struct change *out_change);

/* Each standard member field has a name, a default tier and a format to validate. */
enum field_form {
    FIELD_TEXT,
    FIELD_COUNTRY,
    FIELD_DATE,
    FIELD_KIND,
    FIELD_STATUS,
    FIELD_LANGUAGE,
    FIELD_CLASS, /* only the daemon's gate knows the valid values */
    FIELD_EMAIL,
    FIELD_TIME
};
struct field_rule {
    const char *name;
    size_t name_size;
    enum tier tier;              /* the default; always federation for kind and status */
    enum tier organization_tier; /* the default for organizations, whose name is public */
    enum field_form form;
    size_t size_max;
};
/* Look up a validated field of fields.h.  Returns NULL for any other field, whose default tier
 * is chapter. */
const struct field_rule *field_rule_of(struct slice name);
/* The daemon's own fields begin with this, and the gate lets no user create such a field. */
#define FIELD_INTERNAL_PREFIX "chapterd:"
bool field_is_internal(struct slice name);
const struct field_rule *field_rules(size_t *out_count);
/* Validate a field's text.  Returns OK, or INVALID with a static message in *out_reason. */
enum status field_check(const struct field_rule *rule, struct slice text,
                        const char **out_reason) MUST_CHECK;
/* Name the cause of a failure of field_check(). */
struct refusal field_refusal(const struct field_rule *rule, struct slice text);

/* The parts of a member's federation value that the member counts need.  A malformed value or a
 * tombstone gives KIND_NONE and is not counted. */
struct member_facts {
    enum member_kind kind;
    enum member_status status;
    enum hq_link hq_link;
    char country[2];       /* "\0\0" if not published */
    uint16_t joined_month; /* year * 12 + month - 1, or 0 if not published */
};
void member_facts_of(struct slice federation_value, struct member_facts *out_facts);

/* A roster entry is the federation value of a record of type chapter in HQ's feed. */
enum chapter_state { CHAPTER_ENROLLED, CHAPTER_SUSPENDED, CHAPTER_REVOKED };
#define REGION_SIZE 64 /* with the NUL */
struct roster_entry {
    char code[CODE_SIZE];
    char name[NAME_SIZE_MAX];
    char country[3];
    uint8_t sign_key[KEY_SIZE];
    uint8_t curve_key[KEY_SIZE];
    /* "host:port" of ROUTER, with XPUB on the next port.  "" if the node does not listen. */
    char address[ADDRESS_SIZE];
    enum chapter_state state;
    uint64_t epoch;      /* the newest epoch that HQ opened, from 1 */
    uint64_t instance;   /* the copy of the node that may sign in that epoch */
    uint64_t closed_seq; /* the end of the previous epoch; 0 in the first epoch */
    uint8_t closed_hash[HASH_SIZE];
    /* The head at which HQ held tier hq when it closed that epoch; zeros if it is the closed
     * head or there is none. */
    uint8_t closed_hq_hash[HASH_SIZE];
    uint8_t former_key[KEY_SIZE]; /* the previous signing key; zeros if no longer valid */
    /* The last head that former_key may have signed.  If former_epoch is 0, the key is valid
     * for all earlier epochs.  If former_seq is 0, it is valid up to and including
     * former_epoch, until HQ holds a head that sign_key signed. */
    uint64_t former_epoch;
    uint64_t former_seq;
    uint64_t records_max;
    uint64_t bytes_max;
    /* The last head that HQ accepts from a suspended or revoked chapter.  If until_seq is 0, no
     * head is named and nothing more is accepted. */
    uint64_t until_epoch;
    uint64_t until_seq;
    char region[REGION_SIZE]; /* "" if the chapter is in no region */
    bool is_group;            /* an interest group, whose members also belong to a chapter */
    /* Only for a revoked chapter (section 25). */
    bool custody; /* HQ signs the feed */
    uint64_t
        dissolved; /* when HQ dissolved the chapter, in seconds since 1970; 0: it has not */
    char into[CODE_SIZE]; /* the chapter to which its members are offered; "" if none */
};
void roster_entry_write(struct mp_writer *writer, const struct roster_entry *entry);
enum status roster_entry_read(struct slice federation_value,
                              struct roster_entry *out_entry) MUST_CHECK;
/* Compute the record id of a roster entry: a UUIDv8 from BLAKE2b of the federation and code. */
void roster_id_of(const uint8_t federation[HASH_SIZE], const char *code,
                  uint8_t out_id[ID_SIZE]);

/* Hash two codes for rendezvous hashing.  Returns the first 8 bytes of BLAKE2b-128 over both
 * codes, each padded to 16 bytes. */
uint64_t code_pair_hash(const char *a, const char *b);
bool code_valid(struct slice code); /* [a-z][a-z0-9-]{0,14} */
/* A UUID as text has 36 characters and a NUL. */
#define UUID_TEXT_SIZE 37
void uuid_format(const uint8_t id[ID_SIZE], char out_text[UUID_TEXT_SIZE]);
bool uuid_parse(struct slice text, uint8_t out_id[ID_SIZE]);
/* Order ids, or items that begin with one, for qsort() and bsearch(). */
int uuid_compare(const void *a, const void *b);
/* Set the version and variant bits of a UUIDv8 (RFC 9562). */
void uuid_mark_v8(uint8_t id[ID_SIZE]);
/* Make a UUIDv7 (RFC 9562) from the wall clock in milliseconds and 10 random bytes. */
void uuid_make_v7(uint64_t time_ms, const uint8_t random[10], uint8_t out_id[ID_SIZE]);
/* Return when the id was made, if it is a UUIDv7 and therefore says so, or else 0. */
uint64_t uuid_time_ms(const uint8_t id[ID_SIZE]);
/* A generator of ascending ids, so that a table sorted by id grows at its end.  Ids ascend even
 * within one millisecond and when the clock goes back (RFC 9562, 6.2, method 2).  Start with a
 * zeroed struct, and pass fresh random bytes to each call. */
struct uuid_maker {
    uint64_t time_ms;
    uint8_t random[10];
};
void uuid_make_next(struct uuid_maker *maker, uint64_t time_ms, const uint8_t random[10],
                    uint8_t out_id[ID_SIZE]);
/* Parse YYYY-MM-DD into days since 1970-01-01.  Returns false unless it is a real date in 1900
 * or later. */
bool date_parse(struct slice text, int32_t *out_days);
void hex_format(const void *data, size_t size, char *out_text); /* writes 2 * size + 1 bytes */

#endif
