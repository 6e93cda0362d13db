/* SPDX-License-Identifier: MPL-2.0 */
/* year.js - Show and change the chapter's membership year, as a section of the settings. */
import { button, el, fill, replace } from "./dom.js";
import { field, FieldError, form, guardForm } from "./forms.js";
import { _, date, locale, n_, number } from "./language.js";
import { say } from "./message.js";
import { addRefusals } from "./refusals.js";
import { ask } from "./server.js";

addRefusals({ "not-a-day": _("That month does not have this day.") });

const twoDigits = (value) => String(value).padStart(2, "0");

/* Write a day of the year, such as "12-31", or only its month.  2000 was a leap year. */
const nameOf = (day, parts) => new Date(`2000-${day}`).toLocaleDateString(locale, { timeZone: "UTC", ...parts });

export const saySuggestion = (day) =>
    fill(_("Most of your memberships end on {day}."), { day: nameOf(day, { month: "long", day: "numeric" }) });

function drawFacts({ ends, grace_days: grace, proposed, ends_from: from, is_hq: isHq }) {
    return [
        el("h3", {}, ends ? fill(_("Memberships end on {day}"), { day: nameOf(ends, { month: "long", day: "numeric" }) })
                          : _("Memberships have no common end")),
        el("p", {},
           ends ? fill(_("A member who joins today is paid until {date}. Joining or renewing in the last two months"
                         + " also covers the next year."), { date: date(proposed) })
                : _("Each renewal adds a full year."), " ",
           grace > 0 && fill(n_("Expired members stay active for {count} day.",
                                "Expired members stay active for {count} days.", grace), { count: number(grace) })),
        isHq && el("p", {}, _("Chapters follow this year and grace period unless they set their own. Chapters from before version 1.2.0 are asked first.")),
        from === "hq" && el("p", {}, _("Your chapter follows the year of headquarters, and its grace period unless you have your own.")),
    ];
}

function drawForm(year, saved) {
    const [month = "", day = ""] = year.ends_from === "hq" ? ["hq"] : year.ends?.split("-") ?? [];
    const months = Array.from({ length: 12 }, (unused, at) => twoDigits(at + 1))
        .map((value) => [value, nameOf(`${value}-01`, { month: "long" })]);
    const graceHint = year.grace_in_file
        ? _("Your administrator has set the current grace period. A number here replaces it.")
        : _("Expired members stay active and are counted for this long. Then they lapse without confirmation.");

    return form([
        field("month", _("Last month of the year"), { value: month },
              [...year.is_hq ? [] : [["hq", _("Same as headquarters")]], ["", _("No common end")], ...months]),
        field("ends", _("Last day"), { type: "number", min: 1, max: 31, value: day && Number(day) }),
        field("grace_days", _("Grace period in days (optional)"),
              { type: "number", min: 0, max: 365, value: year.grace_from === "own" ? year.grace_days : null, hint: graceHint }),
        !year.is_hq && field("fee", _("Members who joined at headquarters renew"), { value: year.fee ?? "",
            hint: _("By default, they renew at headquarters if they have an end date there. Their dates and statuses follow your choice at once.") }, [
            ["", _("Default")], ["hq", _("Always at headquarters")], ["chapter", _("At this chapter")]]),
    ], _("Save"), async (values) => {
        if (Number(values.month) && !values.ends) {
            throw new FieldError("ends", _("Enter a day."));
        }
        await ask("members.year_set", { fields: {
            ends: Number(values.month) ? `${values.month}-${twoDigits(Number(values.ends))}` : values.month ?? "none", fee: values.fee ?? null,
            grace_days: values.grace_days ? Number(values.grace_days) : year.grace_from === "own" && year.grace_days === null ? "none" : null } });
        await saved();
    });
}

export async function drawYear(place, page) {
    const year = await ask("members.year");
    const suggested = year.suggested_ends;
    const saved = async () => {
        say(_("The membership year was saved."));
        await drawYear(place, page);
        place.querySelector("form button").focus();
    };
    const adopt = () => {
        const { month, ends, grace_days: grace } = place.querySelector("form").elements;

        [month.value, ends.value] = [suggested.slice(0, 2), Number(suggested.slice(3))];
        grace.focus();
    };

    replace(place, el("div", { class: "card" }, drawFacts(year), !page.readOnly && [
        suggested && el("p", {}, saySuggestion(suggested), " ", button(_("Use this day"), adopt)),
        guardForm(drawForm(year, saved), page.signal),
        el("p", { class: "hint" }, _("Setting the year changes no member's date. Members lapse by the new setting from the next"
          + " midnight (UTC). Those who have already lapsed stay lapsed."))]));
}
