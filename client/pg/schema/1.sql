-- SPDX-License-Identifier: MPL-2.0
-- Version 1 creates the tables for records, positions, members and chapters.
-- Every unique key begins with the column chapter, so that Citus can distribute by it.
CREATE SCHEMA IF NOT EXISTS chapterd;
COMMENT ON SCHEMA chapterd IS 'A read-only copy of the data that one node may see, maintained by chapterd-pg(8)';

CREATE TABLE chapterd.about (
    version    integer NOT NULL,
    tables     text[] NOT NULL,
    node       text,
    federation text,
    heard      timestamptz,
    signed_off boolean NOT NULL DEFAULT false
);
ALTER TABLE chapterd.about REPLICA IDENTITY FULL; -- otherwise a publication would forbid updates
INSERT INTO chapterd.about VALUES (1, '{record,position,heard,member,chapter}');
COMMENT ON TABLE chapterd.about IS 'One row with the schema version and the node that this database follows';
COMMENT ON COLUMN chapterd.about.tables IS 'The tables that chapterd-pg fills';
COMMENT ON COLUMN chapterd.about.heard IS 'The last contact with the node. Updated about twice a minute when nothing changes';

CREATE TABLE chapterd.record (
    chapter text COLLATE "C",
    id      uuid,
    tier    text COLLATE "C",
    removed boolean NOT NULL,
    type    bigint NOT NULL,
    seq     bigint NOT NULL,
    packed  bytea NOT NULL,
    PRIMARY KEY (chapter, id, tier)
);
CREATE INDEX record_removals ON chapterd.record (chapter, tier, seq) WHERE removed;
COMMENT ON TABLE chapterd.record IS 'Every record in every tier, as published. The other tables are derived from it';
COMMENT ON COLUMN chapterd.record.tier IS 'federation (visible to every node) or hq (visible to HQ and the chapter)';
COMMENT ON COLUMN chapterd.record.removed IS 'True for a tombstone, which has no fields and stays until its chapter drops it';
COMMENT ON COLUMN chapterd.record.type IS '1 member, 2 office, 3 income, 4 chapter, 5 tally. PROTOCOL.md lists all types';
COMMENT ON COLUMN chapterd.record.packed IS 'The change in MessagePack. READER.md explains how to compute the digest from it';

CREATE TABLE chapterd.heard (
    chapter text COLLATE "C",
    tier    text COLLATE "C" CHECK (tier IN ('federation', 'hq')),
    epoch   bigint NOT NULL,
    seq     bigint NOT NULL,
    hash    bytea NOT NULL,
    records bigint NOT NULL,
    head    bytea NOT NULL,
    PRIMARY KEY (chapter, tier)
);
COMMENT ON TABLE chapterd.heard IS 'The position of the node in each feed at the last contact';
COMMENT ON COLUMN chapterd.heard.hash IS 'The hash of the head';
COMMENT ON COLUMN chapterd.heard.records IS 'The number of records according to the head, without tombstones';
COMMENT ON COLUMN chapterd.heard.head IS 'The head, with its digest, as the chapter signed it';

CREATE TABLE chapterd.position (
    LIKE chapterd.heard INCLUDING ALL,
    sum     bytea NOT NULL,
    written timestamptz NOT NULL DEFAULT now()
);
ALTER TABLE chapterd.position ALTER sum SET STORAGE EXTERNAL; -- the sum is incompressible
COMMENT ON TABLE chapterd.position IS 'The position of this database in each feed, written in the same transaction as the rows';
COMMENT ON COLUMN chapterd.position.sum IS 'The running sum of the records, from which the digest is computed';

CREATE TABLE chapterd.member (
    chapter      text COLLATE "C",
    id           uuid,
    kind         text,
    status       text,
    name         text,
    email        text,
    mailbox      text COLLATE "C",
    unsubscribed boolean NOT NULL DEFAULT false,
    country      text COLLATE "C",
    language     text,
    joined       date,
    expires      date,
    city         text,
    phone        text,
    external_id  text,
    notes        text,
    other        jsonb NOT NULL DEFAULT '{}',
    updated      timestamptz,
    seq          bigint NOT NULL,
    PRIMARY KEY (chapter, id)
);
CREATE INDEX member_id ON chapterd.member (id);
CREATE INDEX member_mailbox ON chapterd.member (mailbox);
CREATE INDEX member_unsubscribed ON chapterd.member (mailbox) WHERE unsubscribed;
CREATE INDEX member_country ON chapterd.member (country);
CREATE INDEX member_joined ON chapterd.member (joined);
CREATE INDEX member_expires ON chapterd.member (expires) WHERE expires IS NOT NULL;
COMMENT ON TABLE chapterd.member IS 'Memberships of any status. A field that is not published to this node is NULL';
COMMENT ON COLUMN chapterd.member.chapter IS 'The code of the chapter, or hq for direct members of HQ';
COMMENT ON COLUMN chapterd.member.kind IS 'individual, organization or affiliate';
COMMENT ON COLUMN chapterd.member.status IS 'active, pending, lapsed, suspended or left. Only active members are counted';
COMMENT ON COLUMN chapterd.member.mailbox IS 'The e-mail address in lower case and Unicode NFC. Use it for searches and joins';
COMMENT ON COLUMN chapterd.member.unsubscribed IS 'The field mail is "no"';
COMMENT ON COLUMN chapterd.member.country IS 'ISO 3166-1, two letters';
COMMENT ON COLUMN chapterd.member.language IS 'BCP 47';
COMMENT ON COLUMN chapterd.member.expires IS 'The last day of the membership';
COMMENT ON COLUMN chapterd.member.other IS 'Fields that have no column, and values that do not fit the type of their column';
COMMENT ON COLUMN chapterd.member.updated IS 'The time of the last change, by the clock of the chapter';
COMMENT ON COLUMN chapterd.member.seq IS 'The sequence number of the last change in the feed of the chapter';

CREATE TABLE chapterd.chapter (
    chapter text COLLATE "C" PRIMARY KEY,
    name    text,
    country text COLLATE "C",
    state   text NOT NULL,
    address text,
    id      uuid NOT NULL,
    seq     bigint NOT NULL
);
COMMENT ON TABLE chapterd.chapter IS 'The roster: HQ and the chapters';
COMMENT ON COLUMN chapterd.chapter.state IS 'enrolled, suspended or revoked';
COMMENT ON COLUMN chapterd.chapter.address IS 'The address of the node. NULL if it accepts no incoming connections';
COMMENT ON COLUMN chapterd.chapter.id IS 'The id of the roster record in the feed of HQ';

CREATE VIEW chapterd.counts_by_country AS
SELECT country, count(*) AS memberships,
       count(*) FILTER (WHERE kind = 'individual') AS individuals,
       count(*) FILTER (WHERE kind = 'organization') AS organizations,
       count(*) FILTER (WHERE kind = 'affiliate') AS affiliates
FROM chapterd.member WHERE status = 'active' AND kind IS NOT NULL GROUP BY country;
COMMENT ON VIEW chapterd.counts_by_country IS 'Active members by country';

CREATE VIEW chapterd.persons AS
SELECT mailbox, min(name) AS name, array_agg(chapter ORDER BY chapter, id) AS chapters,
       array_agg(id ORDER BY chapter, id) AS ids
FROM chapterd.member WHERE status = 'active' AND kind = 'individual'
GROUP BY mailbox, CASE WHEN mailbox IS NULL THEN chapter || id::text END;
COMMENT ON VIEW chapterd.persons IS 'One row per person, as HQ counts them. Active individuals who share an e-mail address are one person';

CREATE VIEW chapterd.growth AS
SELECT month, count(*) AS joined,
       (sum(count(*)) OVER (ORDER BY month NULLS FIRST))::bigint AS memberships
FROM (SELECT date_trunc('month', joined::timestamp)::date AS month
      FROM chapterd.member WHERE status = 'active' AND kind IS NOT NULL) months
GROUP BY month;
COMMENT ON VIEW chapterd.growth IS 'Active members by month of joining. Former members are missing, so past figures are too low';

CREATE VIEW chapterd.recipients AS
SELECT mailbox AS email, regexp_replace(name, '[[:cntrl:]]', ' ', 'g') AS name,
       chapter, id, kind, country, language
FROM chapterd.member
WHERE status = 'active' AND mailbox IS NOT NULL
  AND NOT EXISTS (SELECT FROM (SELECT DISTINCT mailbox FROM chapterd.member WHERE unsubscribed) gone
                  WHERE gone.mailbox = member.mailbox);
COMMENT ON VIEW chapterd.recipients IS 'Active members with an address that has unsubscribed in no chapter: for lists of your own';

CREATE VIEW chapterd.sympa AS
SELECT email, min(name) AS gecos FROM chapterd.recipients GROUP BY email;
COMMENT ON VIEW chapterd.sympa IS 'The distinct addresses in recipients, with names, for include_sql_query in Sympa';

CREATE VIEW chapterd.mailman AS
SELECT DISTINCT email FROM chapterd.recipients;
COMMENT ON VIEW chapterd.mailman IS 'The distinct addresses in recipients, for Mailman';

CREATE VIEW chapterd.proof AS
SELECT chapter, tier, coalesce(held.records, 0) AS records, node.records AS node_records,
       here.epoch, node.epoch AS node_epoch, here.seq, node.seq AS node_seq,
       (here.hash = node.hash AND coalesce(held.records, 0) = node.records) IS TRUE AS in_step,
       (SELECT heard FROM chapterd.about) AS heard
FROM chapterd.position here
FULL JOIN chapterd.heard node USING (chapter, tier)
FULL JOIN (SELECT chapter, tier, count(*) AS records FROM chapterd.record
           WHERE NOT removed GROUP BY chapter, tier) held USING (chapter, tier);
COMMENT ON VIEW chapterd.proof IS 'The count and position of each feed, next to those that the node last reported. Run chapterd-pg verify to check the contents';
