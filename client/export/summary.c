/* SPDX-License-Identifier: MPL-2.0 */
/* summary.c - Count the rows of an export, and print a notice for each count that is not 0. */
#include "client/export/summary.h"

#include <inttypes.h>

#include "client/base/language.h"
#include "client/output/report.h"

void summary_count(struct export_summary *summary, const struct form *form, struct slice member)
{
    summary->rows++;
    summary->apart += form->belongs_apart != NULL && form->belongs_apart(member);
    summary->substituted += form->substitutes_date != NULL && form->substitutes_date(member);
}

static void report_mailboxes(const struct mailbox_counts *counts, const struct options *options)
{
    if (counts->without_address > 0)
        report_notice(options,
                      ngettext("skipped %" PRIu64 " member who has no e-mail address",
                               "skipped %" PRIu64 " members who have no e-mail address",
                               counts->without_address),
                      counts->without_address);
    if (counts->sharing > 0)
        report_notice(
            options,
            ngettext("skipped %" PRIu64 " member whose address is already in the file",
                     "skipped %" PRIu64 " members whose addresses are already in the file",
                     counts->sharing),
            counts->sharing);
    if (counts->unsubscribed > 0)
        report_notice(options,
                      ngettext("skipped %" PRIu64
                               " address of a member who wants no mail (mail=no) or has left. "
                               "Mailchimp keeps writing to it until you unsubscribe it there. "
                               "To list it, use --for mailchimp-unsubscribed",
                               "skipped %" PRIu64
                               " addresses of members who want no mail (mail=no) or have left. "
                               "Mailchimp keeps writing to them until you unsubscribe them "
                               "there. To list them, use --for mailchimp-unsubscribed",
                               counts->unsubscribed),
                      counts->unsubscribed);
}

static void report_chapter(const struct options *options, const struct form *form,
                           const struct own_chapter *chapter)
{
    if (chapter->revoked && form->rows == FORM_MEMBERS)
        report_notice(options,
                      "HQ has revoked %s, so these members are not counted and get no mail. "
                      "Another chapter can take them in by importing a plain export. "
                      "First delete the rows of those who already belong to a chapter, as the "
                      "members of an interest group do",
                      chapter->code);
    else if (chapter->revoked)
        report_notice(options,
                      "HQ has revoked %s, so its members get no mail. --for mailchimp lists "
                      "nobody, and --for mailchimp-unsubscribed lists every address",
                      chapter->code);
    if (chapter->lacks_names)
        report_notice(options,
                      "HQ has not received all changes of %s, so names, e-mail addresses and "
                      "unsubscriptions may be missing or out of date",
                      chapter->code);
    if (chapter->other)
        report_notice(
            options,
            "the export has only the fields that %s shares with HQ. An export at that "
            "chapter also has the private fields",
            chapter->code);
}

void summary_report(const struct export_summary *summary, const struct options *options,
                    const struct form *form, const struct own_chapter *chapter,
                    const char *path)
{
    if (path != NULL)
        report_notice(options,
                      ngettext("exported %" PRIu64 " member to %s",
                               "exported %" PRIu64 " members to %s", summary->rows),
                      summary->rows, path);
    report_chapter(options, form, chapter);
    if (form->rows == FORM_SUBSCRIBED && !chapter->revoked)
        report_mailboxes(&summary->mailboxes, options);
    if (summary->apart > 0 && summary->apart < summary->rows)
        report_notice(
            options,
            "the file has both people and organizations, but CiviCRM imports one type of "
            "contact at a time. Use --for civicrm-individuals and --for civicrm-organizations");
    if (summary->substituted > 0)
        report_notice(
            options,
            ngettext("%" PRIu64
                     " member has no join date, but CiviCRM needs a start date. The file gives "
                     "the day of the member's last change, or an earlier expiry date",
                     "%" PRIu64
                     " members have no join date, but CiviCRM needs a start date. The file "
                     "gives the day of each member's last change, or an earlier expiry date",
                     summary->substituted),
            summary->substituted);
    if (summary->marked > 0)
        report_notice(
            options,
            ngettext(
                "%" PRIu64
                " cell looks like a spreadsheet formula and got a ' in front of the formula",
                "%" PRIu64
                " cells look like spreadsheet formulas and got a ' in front of each formula",
                summary->marked),
            summary->marked);
}
