/* SPDX-License-Identifier: MPL-2.0 */
/* review_counts.c - Sort the waiting rows by what their answers could change. */
#include "daemon/members/review_counts.h"
#include "daemon/members/reviews.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"
#include "proto/members/classes.h"

static bool could_change_count(const struct review *review)
{
    struct mp_fields field = mp_fields_of_validated(review->fields, SIZE_MAX, SIZE_MAX);

    if (!review_is_change(review))
        return true;
    while (mp_fields_next(&field))
        if (slice_is_text(field.name, "status") || slice_is_text(field.name, "expires") ||
            slice_is_text(field.name, "kind") || slice_is_text(field.name, CLASS_FIELD))
            return true;
    return false;
}

struct review_counts review_counts_get(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    struct review_counts counts = {};
    uint8_t hq_id[ID_SIZE];
    struct review review;

    for (const uint8_t *after = NULL; txn != NULL && reviews_next(txn, after, &review) == OK;
         after = review.id) {
        const bool is_applicant = reviews_is_applicant(&review, hq_id);

        counts.applicants += is_applicant;
        counts.rows += !is_applicant;
        counts.counted += !is_applicant && could_change_count(&review);
    }
    return counts;
}
