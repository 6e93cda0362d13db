/* SPDX-License-Identifier: MPL-2.0 */
/* link_rule.h - Derive a linked member from HQ's record and the chapter's own facts (R29.9).
 *
 * The functions are pure, so the order in which the facts arrived does not matter.  A chapter's
 * gate calls them for each change, and headquarters (HQ) when it chooses whom to bill. */
#ifndef CHAPTERD_PROTO_LINK_RULE_H
#define CHAPTERD_PROTO_LINK_RULE_H

#include "proto/members/layers.h"

/* Who charges a linked member.  Without a setting, HQ does if its record has an end date. */
enum fee { FEE_UNSET, FEE_HQ, FEE_CHAPTER };

/* The field "chapterd:link".  Times are in seconds since 1970. */
struct link_state {
    bool known;         /* false: the row is not linked, or has no layers yet */
    bool dropped;       /* HQ's record no longer names the chapter */
    bool held;          /* the row keeps its values until the operator confirms (R29.13) */
    bool keeps_end;     /* the chapter's end date is the one that HQ's removed record left */
    bool had_left;      /* when the link began, the person was a former member of the chapter */
    unsigned rank;      /* how many chapters HQ's record names before this one */
    uint64_t applied_s; /* when HQ's record last began to name the chapter */
    uint64_t since_s;   /* when the row stopped counting on its own; 0: it never did */
};

#define LINK_STATE_SIZE 64

/* The facts that are not in the row. */
struct link_terms {
    enum member_status at_hq; /* NONE: HQ's record is removed */
    enum fee fee;
    int32_t ended_before; /* an earlier end date is over, even with the chapter's grace */
    bool has_classes;
};

struct link_outcome {
    enum member_status status;
    bool is_linked;    /* otherwise "hq_link" is "ended" */
    bool stands_alone; /* the chapter's layer decides */
    bool hq_charges;
};

/* Read the state in a map of fields, such as a value of tier hq. */
struct link_state link_state_of(struct slice fields);
/* Format the state, and return `out`. */
const char *link_state_format(struct link_state state, char out[LINK_STATE_SIZE]);

/* Check whether HQ has no such member, so that the chapter's layer stands alone. */
bool link_is_gone(const struct link_terms *terms);
bool link_hq_charges(enum fee fee, struct slice hq_expires);
/* Check whether a chapter's member with this status passes the kind, or the class, to a record
 * at HQ that does not say it (R29.16). */
bool link_gives_kind(enum member_status status, enum member_kind kind);
bool link_gives_class(enum member_status status, struct slice member_class);
/* Check whether HQ's layer has arrived. */
bool link_has_hq_layer(const struct layers *layers);
/* Check whether the chapter `code` has entered this member itself, and not only answered. */
bool link_is_listed(const char *code, const uint8_t id[ID_SIZE],
                    const struct slice values[TIERS_ALL]);

/* Choose the value that each field shows.  The chapter's answer lapses if its term is over. */
struct link_outcome link_derive(struct layers *layers, struct link_state state,
                                const struct link_terms *terms);
/* Take out of the chapter's layer what a version without layers has copied from HQ. */
void link_drop_copies(struct layers *layers, enum fee fee);
/* Check whether a row is held, and has all that HQ will tell about it. */
bool link_may_release(const struct layers *layers, struct link_state state,
                      const struct link_terms *terms);
/* Describe what would change if a held row were released, such as "status: active -> lapsed".
 * Return false if nothing would. */
bool link_describe_release(const struct layers *layers, struct link_state state,
                           const struct link_terms *terms, char *out_text, size_t size);

#endif
