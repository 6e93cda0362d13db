/* SPDX-License-Identifier: MPL-2.0 */
/* sim_lines.h - Model the bandwidth of the nodes' lines, and check what they carry.
 *
 * sim_network.c hands every packet of a connection to sim_line_send().  Between two unlimited
 * lines, the packet departs at once.  Otherwise it departs segment by segment, taking turns
 * with the other streams on the sender's and the receiver's line. */
#ifndef CHAPTERD_SIM_LINES_H
#define CHAPTERD_SIM_LINES_H

#include "tests/sim/sim.h"

/* sim_lines.c */
void sim_line_slow_down(int index, uint32_t kbit_per_s, bool faster_down);
int64_t sim_line_latency_ms(const struct sim_connection *connection); /* one way */
void sim_line_count_handshake(const struct sim_connection *connection);
/* Check whether the dialler expects regular traffic, and so has short keep-alives. */
bool sim_is_eager(const struct sim_connection *connection);
/* Count the keep-alives that all open connections need in this time. */
void sim_line_count_keep_alives(int64_t for_ms);
void sim_line_send(struct sim_packet *packet);
/* Go on with a departing packet, one of whose segments has left. */
void sim_line_continue(struct sim_packet *packet);
/* Account for a packet at the end of its way.  Return false if it was lost. */
bool sim_line_land(const struct sim_packet *packet);
/* Discard what a connection that has ended had not sent. */
void sim_stream_clear(struct sim_stream *stream);

/* sim_lines_plan.c */
extern bool sim_lines_always, sim_trials_always;
void sim_lines_draw(struct sim_plan *plan, uint64_t allowed);

/* sim_traffic.c: time passes in these. */
void sim_traffic_await(int origin, int slow);
void sim_traffic_idle(int64_t for_ms, int restarting);
/* Return what a node moved in the last idle time, scaled to a day. */
uint64_t sim_traffic_per_day(int index, int64_t for_ms, int restarting);

#endif
