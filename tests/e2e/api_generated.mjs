/* SPDX-License-Identifier: MPL-2.0 */
/* Use every operation of the client that api_generated_test.py has generated. */
import assert from "node:assert/strict";
import * as api from "./client.mjs";

const [url, token, hqUrl, hqToken] = process.argv.slice(2);
const hq = { baseUrl: hqUrl, headers: { Authorization: `Bearer ${hqToken}` } };
Object.assign(api.defaults, { baseUrl: url, headers: { Authorization: `Bearer ${token}` } });

async function expect(status, request) {
    const answer = await request;
    assert.equal(answer.status, status, JSON.stringify(answer.data));
    return answer.data;
}

assert.equal((await expect(200, api.getDescription())).openapi, "3.1.0");
assert.equal((await expect(200, api.getStatus())).node.chapter, "fr");
assert.equal((await expect(200, api.getDay("2031-07-01"))).closed, false);

const { cursor } = await expect(200, api.listChanges({}, hq));
const waiting = api.listChanges({ after: cursor, wait: 50 }, hq);
const { id } = await expect(201, api.putMember("2026/é 1", { name: "Zoé", email: "zoe@example.org" }));
assert.equal((await expect(200, waiting)).changes[0].id, id);
assert.deepEqual(await expect(200, api.checkMembership({ external_id: "2026/é 1" })), { active: true });

const ifMatch = (await api.getMember(id)).headers.get("ETag");
const member = await expect(200, api.getMemberByExternalId("2026/é 1"));
await expect(200, api.editMember(id, { ...member, name: "Zoé Durand" }, { ifMatch }));
assert.equal((await expect(412, api.removeMember(id, { ifMatch }))).cause, "conflict");
await expect(204, api.removeMember((await expect(201, api.addMember({ name: "Bo" }))).id));

const list = new Blob(["name,joined\nAna Silva,01/02/2020\n"]);
const { questions } = await expect(422, api.importList(list));
const answer = questions.map((question) => question.choices[0].answer);
const done = await expect(200, api.importList(list, { apply: true, answer }));
assert.equal((await expect(200, api.getCounts())).memberships, 2);
const first = await expect(200, api.listMembers({ limit: 1 }));
assert.equal((await expect(200, api.listMembers({ cursor: first.cursor }))).members[0].name, "Ana Silva");
const { time } = (await expect(200, api.listImports())).imports[0];
assert.equal((await expect(200, api.undoImport(done.import_id, { time }))).done, 1);
