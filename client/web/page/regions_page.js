/* SPDX-License-Identifier: MPL-2.0 */
/* regions_page.js - Show the regions, and let HQ name them and choose their chapters.
 *
 * A region exists only as a name in its chapters' entries, so it is saved chapter by chapter. */
import { askChapters } from "./chapters.js";
import { openDialog } from "./dialog.js";
import { dialogButton, rowButton } from "./dialog_button.js";
import { el, fill, replace, update } from "./dom.js";
import { FieldError, field } from "./forms.js";
import { _, locale } from "./language.js";
import { follow } from "./live.js";
import { say } from "./message.js";
import { backLink, heading } from "./pieces.js";
import { drawRegionTotals } from "./region_totals.js";
import { REGION_LENGTH_MAX, directMembers, drawRegions, hqLast } from "./regions.js";
import { ask } from "./server.js";
import { actionColumn, figureColumn, noRows } from "./table.js";

const folded = (name) => name.normalize().toLowerCase();

/* Give the region `name` to the chosen chapters, and take the region `former` from the others.  A
 * chapter that the dialog did not show as part of the region stays in it.  Return the stored name. */
async function saveRegion(former, name, chosen, removed) {
    const { chapters } = await ask("chapters.list");
    const inFormer = chapters.filter(({ region }) => region !== null && region === former);
    const kept = new Set([...inFormer.map(({ chapter }) => chapter).filter((code) => !removed.includes(code)),
                          ...chosen]);
    const isRespelled = former !== null && former !== name && folded(former) === folded(name);
    let stored = name;

    if (chapters.some(({ chapter, region }) =>
        region && region !== former && folded(region) === folded(name) && !kept.has(chapter))) {
        throw new FieldError("region", _("Another region already has this name."));
    }
    /* A new spelling is stored only once no chapter has the old one. */
    const edits = [
        ...inFormer.filter(({ chapter }) => isRespelled || !kept.has(chapter))
            .map(({ chapter }) => ({ chapter, region: "" })),
        ...chapters.filter(({ chapter, region }) => kept.has(chapter) && region !== name)
            .map(({ chapter }) => ({ chapter, region: name }))];

    for (const [at, edit] of edits.entries()) {
        const { chapter } = await ask("chapters.edit", edit).catch((error) => Promise.reject(at === 0 ? error
            : new Error(_("Only some of the chapters were changed. Save again to finish."))));

        stored = chapter.region ?? stored;
    }
    return kept.size > 0 ? stored : null;
}

function drawChoice(entry, region) {
    const isIn = region !== null && entry.region === region;

    return el("label", { class: "choice" },
              el("input", { type: "checkbox", name: `in-${entry.chapter}`, checked: isIn }),
              el("bdi", {}, entry.chapter === "hq" ? directMembers : entry.name || entry.chapter),
              entry.region && !isIn && el("span", { class: "small" },
                                          fill(_("now in {region}"), { region: entry.region })));
}

/* Open the dialog for a region, or for a new one if region is null. */
async function editRegion(region) {
    const entries = (await ask("chapters.list")).chapters
        .filter((entry) => entry.state !== "revoked" || (region !== null && entry.region === region))
        .sort((a, b) => hqLast(a, b) || a.name.localeCompare(b.name, locale));
    const run = (values) => {
        const codes = entries.map(({ chapter }) => chapter);
        const chosen = codes.filter((code) => `in-${code}` in values);

        if (values.region === undefined) {
            throw new FieldError("region", _("Enter a name."));
        }
        if (new TextEncoder().encode(values.region).length > REGION_LENGTH_MAX) {
            throw new FieldError("region", _("This name is too long."));
        }
        if (region === null && chosen.length === 0) {
            throw new Error(_("Select at least one chapter."));
        }
        return saveRegion(region, values.region, chosen, entries.filter((entry) =>
            region !== null && entry.region === region && !chosen.includes(entry.chapter))
            .map(({ chapter }) => chapter));
    };
    const saved = await openDialog({
        title: region === null ? _("New region") : _("Edit region"), confirm: _("Save"), run,
        content: [
            field("region", _("Name"), { value: region, required: true, dir: "auto" }),
            el("fieldset", { class: "region-chapters" }, el("legend", {}, _("Chapters")),
               el("div", {}, entries.map((entry) => drawChoice(entry, region)))),
            el("p", { class: "hint" }, _("A chapter belongs to one region at most. Changes also apply to"
              + " the figures of past count dates. A region without chapters is deleted."))],
    });

    if (saved !== null) {
        say(saved.result === null ? fill(_("The region {name} was deleted."), { name: region })
                                  : fill(_("The region {name} was saved."), { name: saved.result }));
    }
}

function drawHealthByRegion({ chapters, regions }) {
    const totals = chapters.some(({ health }) => health?.rules.length > 0) &&
        drawRegions(_("Health by region"), regions, [
            figureColumn(_("Failing"), "failing"), figureColumn(_("At risk"), "at_risk"),
            figureColumn(_("Good"), "good")]);

    return totals && [totals, chapters.some(({ type, health }) => type === "group" && health) &&
                      el("p", { class: "small" }, _("The health figures include interest groups."))];
}

export async function showRegions(main, page) {
    const list = el("div", {});
    const mayEdit = page.isHq && !page.readOnly;
    const edit = (region) => editRegion(region).then(redraw);
    const drawEdit = ({ region }) => region && rowButton(_("Edit"), region, () => edit(region));
    const redraw = async () => {
        const all = await askChapters();

        update(list, drawRegionTotals(page, all.nodes, mayEdit && actionColumn(drawEdit)) ||
               noRows(_("There are no regions yet. Regions group chapters in the"
                 + " figures for members, dues and health.")),
               drawHealthByRegion(all));
    };

    await follow(list, page, redraw);
    replace(main, backLink("#/chapters", _("Chapters")),
            heading(_("Regions"), mayEdit && dialogButton(_("New region"), () => edit(null), "main")), list);
}
