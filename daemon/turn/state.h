/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - Define struct node, the root of all the daemon's state.
 *
 * Nearly every function takes a node. It holds one pointer to the state of each module. The
 * types are only declared here, so a file must include a module's header to use that module's
 * state. node_open() in node.c allocates the parts. */
#ifndef CHAPTERD_TURN_STATE_H
#define CHAPTERD_TURN_STATE_H

struct pending_work;
struct peer_limits;
struct announcement;
struct audit;
struct beats;
struct calendar;
struct census;
struct compaction;
struct confirmations;
struct daily;
struct days;
struct delivery;
struct tier_config;
struct enrolment;
struct erased;
struct feeds;
struct search_index;
struct history_index;
struct tag_example;
struct grants;
struct fetch_progress;
struct hints;
struct horizon;
struct hq_closure;
struct hq_connection;
struct hq_keys;
struct jobs;
struct retained;
struct lapse;
struct lapse_survey;
struct year;
struct member_index;
struct import_lock;
struct links;
struct day_start;
struct today;
struct expiry;
struct transfers;
struct dissolution;
struct follow_up;
struct remind;
struct linked;
struct hq_links;
struct answers;
struct routing;
struct intake;
struct endings;
struct applications;
struct new_backup;
struct last_backup;
struct retained_offers;
struct own_batch;
struct broadcast_tree;
struct persons;
struct push;
struct recovery;
struct removals;
struct server;
struct roster;
struct rotation;
struct self;
struct signing;
struct link_log;
struct reach_probe;
struct turn;
struct vector;
struct quiet;
struct summary;
struct walks;
struct watch;

struct node {
    struct self *self;
    struct turn *turn;
    struct feeds *feeds;
    struct links *links;
    struct pending_work *pending_work;
    struct jobs *jobs;
    struct roster *roster;
    struct hq_closure *hq_closure;
    struct hq_connection *hq_connection;
    struct hq_keys *hq_keys;
    struct signing *signing;
    struct census *census;
    struct persons *persons;
    struct removals *removals;
    struct erased *erased;
    struct retained *retained;
    struct calendar *calendar;
    struct today *today;
    struct expiry *expiry;
    struct day_start *day_start;
    struct list_source *list_source;
    struct list_exchange *list_exchange;
    struct beats *beats;
    struct vector *vector;
    struct quiet *quiet;
    struct summary *summary;
    struct broadcast_tree *broadcast_tree;
    struct hints *hints;
    struct push *push;
    struct delivery *delivery;
    struct fetch_progress *fetch_progress;
    struct link_log *link_log;
    struct walks *walks;
    struct watch *watch;
    struct peer_limits *peer_limits;
    struct reach_probe *reach_probe;
    struct own_batch *batch; /* NULL before the first change */
    struct tier_config *tier_config;
    struct announcement *announcement;
    struct horizon *horizon;
    struct rotation *rotation;
    struct last_backup *last_backup;
    struct downloads *downloads;
    struct lapse_survey *lapse_survey;
    struct year *year;
    struct member_index *member_index;
    struct import_lock *import_lock;
    struct linked *linked;
    struct lapse *lapse;
    struct tag_example *tag_example;

    struct days *days;
    struct enrolment *enrolment;
    struct grants *grants;
    struct recovery *recovery;
    struct retained_offers *retained_offers;
    struct transfers *transfers;
    struct dissolution *dissolution;
    struct follow_up *follow_up;
    struct remind *remind;
    struct hq_links *hq_links;
    struct answers *answers;
    struct routing *routing;
    struct intake *intake;
    struct endings *endings;
    struct applications *applications;
    struct new_backup *new_backup;
    struct compaction *compaction;
    struct confirmations *confirmations;
    struct daily *daily;
    struct audit *audit;
    struct server *server;
    struct search_index *search_index;
    struct history_index *history_index;
};

#endif
