/* SPDX-License-Identifier: MPL-2.0 */
/* class_list.js - List the member classes at headquarters, and add, change and drop them. */
import { fetchClasses } from "./classes.js";
import { openDialog } from "./dialog.js";
import { dialogButton, rowButton } from "./dialog_button.js";
import { el, fill, update } from "./dom.js";
import { field, FieldError } from "./forms.js";
import { _, locale } from "./language.js";
import { ask } from "./server.js";
import { actionColumn, table } from "./table.js";

const setClass = (name, right) => ask("classes.set", { fields: { [name]: right } });

const rightField = (votes) => field("right", _("May vote in elections"), { value: votes ? "vote" : "no-vote" },
                                    [["vote", _("Yes")], ["no-vote", _("No")]]);

const addClass = () => openDialog({
    title: _("Add a class"),
    content: [field("name", _("Name"), { required: true, hint: _("The name cannot be changed later.") }),
              rightField(true)],
    confirm: _("Add the class"),
    run: async ({ name = "", right }) => {
        const { compare } = new Intl.Collator(locale, { sensitivity: "base", ignorePunctuation: true });

        if ((await fetchClasses()).some(({ label }) => compare(label, name) === 0)) {
            throw new FieldError("name", _("There is already a class with this name."));
        }
        await setClass(name, right);
    },
});

const editClass = ({ name, label, votes }) => openDialog({
    title: fill(_("Edit the class {name}"), { name: label }),
    content: [rightField(votes),
              el("p", { class: "hint" }, _("The change does not apply to an election that can no longer be edited."))],
    confirm: _("Save"),
    run: ({ right }) => setClass(name, right),
});

const dropClass = ({ name, label }) => openDialog({
    title: fill(_("Remove the class {name}?"), { name: label }),
    content: el("p", {}, _("Its members will count as having no class, until you add it again. Figures that are"
      + " already signed do not change.")),
    confirm: _("Remove the class"),
    danger: true,
    run: () => setClass(name, null),
});

export async function drawClassList(place, page) {
    const classes = await fetchClasses();
    const thenRedraw = (work, row) => () => work(row).then(() => drawClassList(place, page));

    update(place, el("div", { class: "card classes" },
        el("div", { class: "apart" }, el("p", {}, _("A class, such as Student, can have its own dues or no vote.")),
           !page.readOnly && dialogButton(_("Add a class"), thenRedraw(addClass))),
        classes.length > 0 && table(_("Classes"), [
            [_("Class"), ({ label }) => el("bdi", {}, label)],
            [_("May vote in elections"), ({ votes }) => votes ? _("Yes") : _("No")],
            !page.readOnly && actionColumn((row) => [
                rowButton(_("Edit"), row.label, thenRedraw(editClass, row)),
                rowButton(_("Remove"), row.label, thenRedraw(dropClass, row))]),
        ], classes, { download: false })));
}
