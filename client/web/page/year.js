/* SPDX-License-Identifier: MPL-2.0 */
/* year.js - Show and change the chapter's membership year, as a section of the settings. */
import { openDialog } from "./dialog.js";
import { dialogButton } from "./dialog_button.js";
import { el, fill, update } from "./dom.js";
import { field, FieldError } from "./forms.js";
import { _, locale, n_, number } from "./language.js";
import { say } from "./message.js";
import { addRefusals } from "./refusals.js";
import { ask } from "./server.js";

addRefusals({ "not-a-day": _("That month does not have this day.") });

const twoDigits = (value) => String(value).padStart(2, "0");

/* Write a day of the year, such as "12-31", or only its month.  2000 was a leap year. */
const nameOf = (day, parts) => new Date(`2000-${day}`).toLocaleDateString(locale, { timeZone: "UTC", ...parts });

const sayDay = (text, day) => fill(text, { day: nameOf(day, { month: "long", day: "numeric" }) });

/* Check whether headquarters has yet to choose its grace period. */
export const asksGrace = (year) => year.is_hq && year.grace_from === null;

export const graceField = (label, attributes) => field("grace_days", label, { type: "number", min: 0, max: 365,
    hint: _("During the grace period, expired members are still billed and may vote. With 0 days, a member whose"
      + " renewal is entered late is missing from the counts until then."), ...attributes });

function editYear(year) {
    const [month = "", day = ""] = (year.suggested_ends ?? (year.ends_from === "hq" ? "hq" : year.ends))?.split("-") ?? [];
    const months = Array.from({ length: 12 }, (unused, at) => twoDigits(at + 1))
        .map((value) => [value, nameOf(`${value}-01`, { month: "long" })]);

    return openDialog({ title: _("Membership year"), confirm: _("Save"), content: [
        year.suggested_ends && el("p", {}, sayDay(_("Most of your memberships end on {day}."), year.suggested_ends)),
        field("month", _("Last month of the year"), { value: month, onchange: ({ target }) => {
            target.form.elements.ends.value = Number(target.value) ? new Date(2001, target.value, 0).getDate() : "";
        } },
              [...year.is_hq ? [] : [["hq", _("Same as headquarters")]], ["", _("No common end")], ...months]),
        field("ends", _("Last day"), { type: "number", min: 1, max: 31, value: day && Number(day) }),
        graceField(year.is_hq ? _("Grace period in days") : _("Grace period in days (optional)"),
                   { value: year.grace_from === "own" ? year.grace_days ?? 0 : null,
                     placeholder: year.is_hq ? null : _("Same as headquarters") }),
        !year.is_hq && field("fee", _("Members who joined at headquarters renew"), { value: year.fee ?? "",
            hint: _("By default, they renew at headquarters if they have an end date there. Their dates and statuses follow your choice at once.") }, [
            ["", _("Default")], ["hq", _("Always at headquarters")], ["chapter", _("At this chapter")]]),
    ], run: async (values) => {
        if (Number(values.month) && !values.ends) {
            throw new FieldError("ends", _("Enter a day."));
        }
        await ask("members.year_set", { fields: {
            ends: Number(values.month) ? `${values.month}-${twoDigits(Number(values.ends))}` : values.month ?? "none", fee: values.fee ?? null,
            grace_days: values.grace_days ? Number(values.grace_days) : null } });
    } });
}

export async function drawYear(place, page) {
    const year = await ask("members.year");
    const { ends, grace_days: grace } = year;
    const edit = async () => {
        if (await editYear(await ask("members.year")) !== null) {
            say(_("The membership year was saved."));
            await drawYear(place, page);
        }
    };

    update(place, el("div", { class: "card" },
        el("div", { class: "apart" },
           el("h3", {}, ends ? sayDay(_("Memberships end on {day}"), ends) : _("Memberships have no common end")),
           !page.readOnly && dialogButton(_("Edit"), edit)),
        grace > 0 && el("p", {}, fill(n_("Expired members stay active for {count} day.",
                                         "Expired members stay active for {count} days.", grace), { count: number(grace) })),
        asksGrace(year) && el("p", {}, _("No grace period has been chosen yet.")),
        page.isHq && el("p", { class: "detail" }, _("Chapters follow this unless they set their own year.")),
        year.ends_from === "hq" && el("p", { class: "detail" }, _("Same as headquarters"))));
}
