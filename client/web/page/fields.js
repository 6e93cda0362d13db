/* SPDX-License-Identifier: MPL-2.0 */
/* fields.js - what is known of a member, as people say it. */
import { className } from "./classes.js";
import { el } from "./dom.js";
import { _, country, date, locale } from "./language.js";

/* The mark of a life member, and the end that it stands for (proto/members/life.h). */
export const LIFE = "chapterd:life";
export const JOINING = "chapterd:joining";
const FOR_LIFE = "life";

/* Someone who only waits for their join date is pending too. */
export const isApplicant = (member) => member.status === "pending" && !member[JOINING];

export const isForLife = (member) => Boolean(member[LIFE]) && !member.expires;

/* A chapter may have a field of its own with this name (proto/members/death.h). */
const isDate = (text) => /^\d{4}-\d\d-\d\d$/.test(text);

export const hasDied = ({ status, deceased }) => status === "left" && (deceased === "yes" || isDate(deceased));

/* Return a member for display, with "For life" as the value of "Paid until". */
export const withEnd = (member) => isForLife(member) ? { ...member, expires: FOR_LIFE } : member;

/* Do the same for the list of {field, before, after} of a change. */
export function withEndChanges(changes) {
    const [mark, dates = { field: "expires" }] = [LIFE, "expires"].map((name) => changes.find(({ field }) => field === name));
    const endAt = (side) => dates[side] || (mark[side] ? FOR_LIFE : null);

    return mark === undefined ? changes : [...changes.filter((change) => change !== mark && change !== dates),
                                           { field: "expires", before: endAt("before"), after: endAt("after") }];
}

/* In the order in which they are shown. */
const names = {
    name: _("Name"),
    kind: _("Type"),
    status: _("Status"),
    member_class: _("Class"),
    email: _("E-mail"),
    phone: _("Phone"),
    city: _("City"),
    country: _("Country"),
    language: _("Language"),
    joined: _("Member since"),
    expires: _("Paid until"),
    renewal_note_amount: _("Amount paid"),
    renewal_note_date: _("Payment date"),
    external_id: _("Member number"),
    notes: _("Notes"),
    tags: _("Tags"),
    mail: _("Accepts mailings"),
};

export const standardFields = Object.keys(names);

/* The fields of a person who joined at headquarters (proto/members/application.h), and the import's own
 * names for a list's columns "Chapter" and "ID". */
const otherNames = new Map([
    [LIFE, _("For life")], ["deceased", _("Deceased")], [JOINING, _("Joins later")],
    ["local_group", _("Local group")], ["list_id", _("ID in the list")],
    ["applies_to", _("Chapters applied to")], ["hq_number", _("Member number at headquarters")],
    ["hq_link", _("Link to headquarters")], ["hq_id", _("Record at headquarters")],
    ["hq_version", _("Version at headquarters")], ["hq_erased", _("Erased at headquarters")],
]);

const links = new Map([["home", _("Billed here")], ["extra", _("Not billed here")], ["ended", _("Link ended")]]);

export const kinds = {
    individual: _("Individual"),
    organization: _("Organization"),
    affiliate: _("Affiliate"),
};

export const statuses = {
    active: _("Active"),
    pending: _("Pending"),
    lapsed: _("Lapsed"),
    suspended: _("Suspended"),
    left: _("Left"),
};

/* Set by the daemon, or no matter for people. */
const hidden = new Set(["id", "chapter", "seq", "updated"]);

/* An imported column may be called "Tags". */
export const isTagsField = (field) => field.toLowerCase() === "tags";

/* A chapter may have a field with a name such as "constructor". */
export const textOf = (member, field) => Object.hasOwn(member, field) ? String(member[field] ?? "") : "";

export const splitTags = (text) => text.split(/[,;]/).map((tag) => tag.trim()).filter(Boolean);

const languageNames = new Intl.DisplayNames(locale, { type: "language" });

export function languageName(code) {
    try {
        const name = languageNames.of(code);

        return name === code ? code : name[0].toLocaleUpperCase(locale) + name.slice(1);
    } catch {
        return code; /* the daemon accepts some codes that the browser does not */
    }
}

export function fieldName(field) {
    if (field === "chapter") {
        return _("Chapter");
    }
    return Object.hasOwn(names, field) ? names[field] : otherNames.get(field) ?? field;
}

export function fieldValue(field, value) {
    switch (field) {
    case "kind":
        return kinds[value] ?? value;
    case "status":
        return { overdue: _("Overdue"), deceased: _("Deceased"), joining: _("Joins later"), ...statuses }[value] ?? value;
    case "member_class":
        return value && className(value);
    case "hq_link":
        return links.get(value) ?? value;
    case "mail":
    case "hq_erased":
        return new Map([["yes", _("Yes")], ["no", _("No")]]).get(String(value).toLowerCase()) ?? value;
    case "deceased":
        return value === "yes" ? _("Yes") : isDate(value) ? date(value) : value;
    case "language":
        return languageName(value);
    case "country":
        return country(value);
    case LIFE:
    case JOINING:
        return _("Yes");
    case "expires":
        return value === FOR_LIFE ? _("For life") : date(value);
    case "joined":
    case "renewal_note_date":
        return date(value);
    default:
        return String(value);
    }
}

export const isLinked = ({ chapter, hq_link: link, hq_version: version, applies_to: named = "none" }) =>
    chapter === "hq" ? Boolean(version) && named !== "none" : link === "home" || link === "extra";

/* List [chapter, answer] for a person who joined at headquarters. */
export const answersOf = ({ chapter, hq_version: version, answers }) =>
    chapter === "hq" && version && answers ? answers.split(" ").map((word) => word.split(":")) : [];

/* The key under which a row of the table has the daemon's link_note. */
export const LINK_NOTE = "chapterd:note";

/* today is the daemon's date, because the browser's may differ. */
export function shownStatus(member, today) {
    if (hasDied(member)) {
        return "deceased";
    }
    if (member.status === "pending" && !isApplicant(member)) {
        return "joining";
    }
    return member.status === "active" && member.expires && member.expires < today ? "overdue" : member.status;
}

export const drawStatus = (status, linkNote) =>
    el("span", { class: `badge ${status}` }, linkNote === "declined" && status !== "deceased" ? _("Declined") : fieldValue("status", status));

/* Leave out the fields that the daemon keeps for an application.  Without a link or a version among the
 * fields, the other names are custom fields. */
export function withoutLinkFields(fields) {
    const kept = ["hq_version", ...fields.includes("hq_link") ? ["hq_link", "hq_id", "hq_erased"] : [],
                  ...fields.includes("hq_version") && fields.includes("applies_to") ? ["answers", "home"] : []];

    return fields.filter((field) => !kept.includes(field) && !field.startsWith("chapterd:"));
}

/* The fields that a member has: those of the table first, then the chapter's own. */
export function fieldsOf(member) {
    const known = Object.keys(names);
    const place = (field) => (known.indexOf(field) + known.length + 1) % (known.length + 1);

    return withoutLinkFields(Object.keys(member))
        .filter((field) => !hidden.has(field) && member[field] !== null && member[field] !== "")
        .sort((a, b) => place(a) - place(b) || a.localeCompare(b));
}
