/* SPDX-License-Identifier: MPL-2.0 */
/* class_list.js - List the member classes at headquarters, and add, change and drop them. */
import { fetchClasses } from "./classes.js";
import { openDialog } from "./dialog.js";
import { dialogButton, rowButton } from "./dialog_button.js";
import { el, fill, update } from "./dom.js";
import { field, FieldError } from "./forms.js";
import { _ } from "./language.js";
import { follow } from "./live.js";
import { ask } from "./server.js";
import { actionColumn, noRows, table } from "./table.js";

const LOOK_MS = 10000;

const setClass = (name, right) => ask("classes.set", { fields: { [name]: right } });

const rightField = (votes) => field("right", _("May vote in elections"), { value: votes ? "vote" : "no-vote" },
                                    [["vote", _("Yes")], ["no-vote", _("No")]]);

const addClass = () => openDialog({
    title: _("Add a class"),
    content: [field("name", _("Name"), { required: true, maxlength: 15, autocapitalize: "off",
                                         hint: _("For example student, senior or life-member.") }),
              rightField(true)],
    confirm: _("Add the class"),
    run: async ({ name: typed = "", right }) => {
        const name = typed.toLowerCase().replace(/\s+/g, "-");

        if ((await fetchClasses()).some((other) => other.name === name)) {
            throw new FieldError("name", _("There is already a class with this name."));
        }
        await setClass(name, right);
    },
});

const editClass = ({ name, votes }) => openDialog({
    title: fill(_("Edit the class {name}"), { name }),
    content: [rightField(votes),
              el("p", { class: "hint" }, _("The change does not apply to an election that can no longer be edited."))],
    confirm: _("Save"),
    run: ({ right }) => setClass(name, right),
});

const dropClass = ({ name }) => openDialog({
    title: fill(_("Remove the class {name}?"), { name }),
    content: el("p", {}, _("Its members will count as having no class, until you add it again. Figures that are"
      + " already signed do not change.")),
    confirm: _("Remove the class"),
    danger: true,
    run: () => setClass(name, null),
});

/* Draw the section, which keeps itself up to date. */
export async function drawClassList(page) {
    const shown = el("div", {});
    const thenRedraw = (work, row) => async () => {
        await work(row);
        await redraw();
    };
    const redraw = async () => {
        const classes = await fetchClasses();

        update(shown, classes.length === 0 ? noRows(_("There are no classes.")) : table(_("Member classes"), [
            [_("Class"), ({ name }) => name],
            [_("May vote in elections"), ({ votes }) => votes ? _("Yes") : _("No")],
            !page.readOnly && actionColumn((row) => [
                rowButton(_("Edit"), row.name, thenRedraw(editClass, row)),
                rowButton(_("Remove"), row.name, thenRedraw(dropClass, row))]),
        ], classes, { download: false }));
    };

    await follow(shown, page, redraw, LOOK_MS);
    return el("section", { class: "classes" },
        el("div", { class: "heading" }, el("h2", {}, _("Member classes")),
           !page.readOnly && dialogButton(_("Add a class"), thenRedraw(addClass))),
        el("p", { class: "lead" }, _("A class, such as student, can have its own rate of dues or no vote. Each"
          + " chapter says which of its members are in a class.")),
        shown);
}
