/* SPDX-License-Identifier: MPL-2.0 */
/* clock.c - Handle the operator's confirmation that this machine's clock is right. */
#include "daemon/control/commands.h"
#include "daemon/records/today.h"
#include "daemon/turn/log.h"
#include "proto/base/date.h"

#define REMEDY "timedatectl   (correct the clock, or give the date that it is now in UTC)"

/* The operator names the date, so that a wrong clock is not confirmed by habit. */
enum status control_clock_confirm(struct request *request, struct mp_writer *writer)
{
    const int32_t date = (int32_t)ARGUMENT(request, date)->number;
    const int32_t shown = today_by_clock();
    char text[DATE_TEXT_SIZE];

    if (shown == 0)
        return request_error(request, REFUSED, REMEDY,
                             "nothing was confirmed, because this machine's clock is not set");
    if (date != shown)
        return request_error(
            request, REFUSED, REMEDY,
            "nothing was confirmed, because this machine's clock shows %s (UTC)",
            date_format(shown, text));
    today_confirm(request->node);
    log_event(LOG_NOTICE, "event=clock_confirmed date=%s", date_format(date, text));
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "date", text);
    mp_map_end(writer, map);
    return OK;
}
