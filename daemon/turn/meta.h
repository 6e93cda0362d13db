/* SPDX-License-Identifier: MPL-2.0 */
/* meta.h - the names in the store's meta table: all rooms share it, so they stand together. */
#ifndef CHAPTERD_TURN_META_H
#define CHAPTERD_TURN_META_H

#define META_ERASE_KEY "erase_key"         /* 32 bytes: of the hashes of what was erased */
#define META_PURGE_FROM "purge_from"       /* entry of the history to look at next; 0: none */
#define META_WITHDRAWN "withdrawn"         /* own seq up to which fields were withdrawn */
#define META_PRESUMED "erased_presumed"    /* members that a recovery found to be erased */
#define META_HORIZON_MARKS "horizon_marks" /* [[day, own seq], ...], ascending */
#define META_DATABASE "db."                /* and a name: erasure/databases.c */

#define META_IMPORTS "imports" /* the newest import's number */
#define META_IMPORT "import."  /* and a number: members/imports.c */
#define META_REVIEW "review."  /* and an id: members/reviews.c */
#define META_DUPE "dupe."      /* and a hash: control/members/dupes.c */
#define META_MAP "map."        /* and a fingerprint: members/maps.c */

#define META_AUTHOR "author."          /* and epoch and seq: members/authors.c */
#define META_WEB_LINK "web_link."      /* and a name: control/node/web.c */
#define META_WEB_ORIGIN "web_origin"   /* text: the last --origin, which comes first */
#define META_WEB_ADDRESS "web_address" /* text: where the page was served last */
#define META_DAYS_OWED "days_owed"     /* first date for which a tally may be owed */
#define META_DAYS_SINCE "days_since"   /* date at which this node first knew days */
#define META_DRAFT "draft."            /* and a date: days/draft.c */
#define META_TALLY "tally."            /* and more: days/ledger.c */
#define META_DAY "day."                /* the same */
#define META_ROLL "roll."              /* and more: days/rolls.c */

#define META_GENESIS "genesis"             /* bytes */
#define META_CODE "code"                   /* text: this chapter */
#define META_HQ_CURVE "hq_curve"           /* 32 bytes, from the token */
#define META_HQ_ADDRESS "hq_address"       /* text host:port, from the token */
#define META_LISTEN "listen"               /* text HOST:PORT, "" dial-only */
#define META_ADVERTISE "advertise"         /* text HOST:PORT as others dial it */
#define META_BOOT "boot"                   /* number of starts */
#define META_LAPSE_DAY "lapse_day"         /* last day (since 1970) the lapse job finished */
#define META_INSTANCE "instance"           /* that this directory signs as; 0: none yet */
#define META_WANTED "wanted_instance"      /* that it asks HQ for while it recovers */
#define META_REASON "recovery_reason"      /* enum epoch_reason */
#define META_RECOVERY_FROM "recovery_from" /* where the feed stood then */
#define META_RECOVERY_HORIZON "recovery_horizon" /* the feed's, then */
#define META_EPOCH_FIRST "epoch_first"           /* first seq of the epoch in force */
#define META_PROVEN_EPOCH "proven_epoch" /* HQ: the newest of its own that a head proved */
#define META_CLOSURE "closure"           /* of HQ's own epoch: closure.h */
#define META_RECOVERED "recovered"       /* what the operator must know: rejoin.c */
/* Of HQ's roster when this chapter joined: an older one is not the newest. */
#define META_FLOOR_EPOCH "floor_epoch"
#define META_FLOOR_SEQ "floor_seq"

#define META_HQ_KEYS "hq_keys"     /* [succession, ...] */
#define META_VOID_KEYS "void_keys" /* [[epoch, seq, key], ...] that this chapter gave up */

#define META_TOKEN_USES "token_uses" /* HQ: [[code, key, other key, time], ...]: token_use.c */

#define META_TIERS "tiers"                   /* {field: tier} as the chapter chose */
#define META_TIERS_FOLLOWED "tiers_followed" /* [field]: of these, a recovery chose */
#define META_TIERS_REACHED "tiers_reached" /* seq up to which records follow, plus 1; 0: all */
#define META_TIERS_LAST "tiers_last"       /* seq up to which they are looked at */
#define META_TIERS_NARROW "tiers_narrow"   /* 1: fields are being withdrawn */

#endif
