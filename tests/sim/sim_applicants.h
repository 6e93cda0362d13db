/* SPDX-License-Identifier: MPL-2.0 */
/* sim_applicants.h - Follow people who apply at HQ, and check that none is billed twice, has
 * two votes, is added twice or returns after an erasure.
 *
 * sim_applications.c records here what the operators asked for.  Everything else is read from
 * each node's own feed after its turns.  A set of nodes or of people has one bit for each. */
#ifndef CHAPTERD_SIM_SIM_APPLICANTS_H
#define CHAPTERD_SIM_SIM_APPLICANTS_H

#include "proto/members/application.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_applications.h"

#define SIM_APPLICANT_TEXT_SIZE 96
/* The person's name and each of their e-mail addresses begin with these. */
#define SIM_APPLICANT_NAME "applicant %zu name"
#define SIM_APPLICANT_EMAIL "P%zu@applicant"

/* A person's record at HQ, or their member in a chapter's own feed. */
struct sim_member {
    bool present;
    bool made;   /* the id is one that an application gives */
    bool listed; /* the chapter's layer has a name */
    bool has_hq_id;
    bool has_term; /* the node has entered an end date */
    bool unsubscribed;
    uint8_t id[ID_SIZE];
    enum member_status status;
    enum member_status answer; /* the status in the chapter's layer */
    uint64_t answered_s;
    enum hq_link link;
    uint64_t version;
    char name[SIM_APPLICANT_TEXT_SIZE], email[SIM_APPLICANT_TEXT_SIZE];
    char applies_to[SIM_APPLICANT_TEXT_SIZE], answers[SIM_APPLICANT_TEXT_SIZE];
    char applied[SIM_APPLICANT_TEXT_SIZE];
    char home[CODE_SIZE];
};

/* All rows of a person in one feed.  There are several until the chapter has merged them. */
struct sim_rows {
    unsigned count, with_hq_id;
    enum member_status answer; /* the one that a merge must keep */
    bool has_term, unsubscribed;
    struct sim_member unlinked; /* a row without "hq_id" */
};

static inline bool sim_member_is_blank(const struct sim_member *member)
{
    return !member->has_hq_id && member->name[0] == '\0';
}

struct sim_applicant {
    uint8_t id[ID_SIZE]; /* at HQ */
    bool signed_up;
    bool erasure_asked; /* at HQ */
    unsigned edits;
    uint32_t list;        /* the last that HQ's operator entered, one digit for each chapter */
    unsigned named;       /* the chapters that were ever in it */
    unsigned entered;     /* those that added the person as their own member */
    unsigned removed;     /* those whose secretary removed or erased the member */
    unsigned erased;      /* those whose feed has had the record of the member's erasure */
    unsigned untraceable; /* those that got back a blank row after HQ had erased the id */
    unsigned dropped;     /* those that a later list has left out */
    unsigned reapplied;   /* those that HQ's record may have named a second time */
    /* The answers that each secretary has given, and that the feed has yet to show. */
    unsigned asked[SIM_APPLICATION_NODES_MAX][MEMBER_STATUS_COUNT];
    /* A linked member in HQ's copy of a chapter when it was dissolved. */
    struct sim_member offered;
    int offered_by;
    int receiver; /* the chapter that has yet to show that member's answer, or 0 */
    /* The record's status before HQ's first restore, and the chapters that held it. */
    struct sim_decision {
        enum member_status status; /* NONE: the record was removed */
        uint64_t seq;
        unsigned witnesses;
    } decision;
    unsigned had;                                    /* those that have ever had the member */
    struct sim_member at[SIM_APPLICATION_NODES_MAX]; /* the id outlasts the member */
    struct sim_rows rows[SIM_APPLICATION_NODES_MAX];
};
extern struct sim_applicant applicants[SIM_APPLICANTS_MAX];
/* Each person has a member class of their own, so the signed figures say who is billed.  The
 * last entry is for people without a class. */
extern const char *const sim_applicant_classes[SIM_APPLICANTS_MAX + 1];

/* Compute the id under which a node's operator enters the person. */
void sim_applicant_id(size_t k, int index, uint8_t out_id[ID_SIZE]);
void sim_applicants_forget(void);     /* a new run */
void sim_applicants_check(int index); /* after each turn, and each start */
void sim_applicants_check_sent(int from, int to, struct slice message); /* to -1: published */
/* Check whether the node's copy of the origin's feed has the erasure of that id. */
bool sim_knows_erasure(int index, int origin, const uint8_t id[ID_SIZE]);
/* Check whether this is a chapter's member for a person whom HQ's operator has erased. */
bool sim_applicant_is_erased(const uint8_t member[ID_SIZE]);
/* Return the set of chapters that may know the person's name. */
unsigned sim_applicant_told(size_t k);
bool sim_files_have_applicant(int index, size_t k);
/* Check the bills and the rolls of each count date. */
void sim_applicants_check_days(void);

/* sim_applicants_final.c */
/* Describe what is unfinished, or return NULL. */
const char *sim_applicants_unsettled(void);
void sim_applicants_check_final(void);

#endif
