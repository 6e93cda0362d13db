-- SPDX-License-Identifier: MPL-2.0
-- Version 5 adds regions and interest groups, and takes revoked chapters out of the counts and
-- the mailing lists.  After this script, chapterd-pg fills the new columns from record.
UPDATE chapterd.about SET version = 5, tables = tables || '{kept_unsubscription}';

ALTER TABLE chapterd.chapter
    ADD COLUMN region         text COLLATE "C",
    ADD COLUMN type           text NOT NULL DEFAULT 'chapter',
    ADD COLUMN dissolved      timestamptz,
    ADD COLUMN dissolved_into text COLLATE "C";
COMMENT ON COLUMN chapterd.chapter.region IS 'The present region. NULL if there is none';
COMMENT ON COLUMN chapterd.chapter.type IS 'chapter, or group for an interest group';
COMMENT ON COLUMN chapterd.chapter.dissolved IS 'When HQ dissolved the chapter, whose state is then revoked';
COMMENT ON COLUMN chapterd.chapter.dissolved_into IS 'The chapter to which the members were offered';

ALTER TABLE chapterd.tally ADD COLUMN groups jsonb NOT NULL DEFAULT '[]';
COMMENT ON COLUMN chapterd.tally.groups IS 'In the tally of HQ itself, the codes of the interest groups on that date';

CREATE TABLE chapterd.kept_unsubscription (
    chapter text COLLATE "C",
    mailbox text COLLATE "C",
    PRIMARY KEY (chapter, mailbox)
);
ALTER TABLE chapterd.kept_unsubscription ALTER mailbox SET STATISTICS 0;
COMMENT ON TABLE chapterd.kept_unsubscription IS 'Addresses of members that had unsubscribed only in a revoked chapter, whose record was purged. They stay out of recipients';
COMMENT ON COLUMN chapterd.kept_unsubscription.chapter IS 'A chapter that had a member with this address at that time. Ask it to set mail=no';

-- On Citus, a view of distributed tables cannot be changed to read a local table.
DO $$
BEGIN
    IF EXISTS (SELECT FROM pg_extension WHERE extname = 'citus') THEN
        PERFORM create_distributed_table('chapterd.kept_unsubscription', 'chapter')
        FROM pg_dist_partition WHERE logicalrelid = 'chapterd.member'::regclass;
    END IF;
END
$$;

-- Every view of today's members builds on this one, and gets the check of version 4 from it.
CREATE VIEW chapterd.active_members AS
SELECT chapter, member.id, kind, member.name, mailbox, member.country, language,
       shared_country, shared_joined, region,
       CASE WHEN state = 'revoked' THEN 'revoked' ELSE coalesce(type, 'chapter') END AS counted_as
FROM chapterd.member LEFT JOIN chapterd.chapter roster USING (chapter)
WHERE status = 'active'
  AND (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd');
COMMENT ON VIEW chapterd.active_members IS 'Active memberships, with the region of their chapter. Filter by counted_as before you count them';
COMMENT ON COLUMN chapterd.active_members.counted_as IS 'chapter (part of the totals), group (reported separately) or revoked (in no total and on no list)';

-- --- counts ------------------------------------------------------------------------------------

CREATE OR REPLACE VIEW chapterd.persons AS
SELECT mailbox, min(name) AS name, array_agg(chapter ORDER BY chapter, id) AS chapters,
       array_agg(id ORDER BY chapter, id) AS ids
FROM chapterd.active_members WHERE counted_as = 'chapter' AND kind = 'individual'
GROUP BY mailbox, CASE WHEN mailbox IS NULL THEN chapter || id::text END;

CREATE OR REPLACE VIEW chapterd.counts AS
WITH totals AS MATERIALIZED (
    SELECT count(*) AS memberships,
           count(*) FILTER (WHERE kind = 'individual') AS individuals,
           count(*) FILTER (WHERE kind = 'organization') AS organizations,
           count(*) FILTER (WHERE kind = 'affiliate') AS affiliates,
           count(DISTINCT shared_country) FILTER (WHERE kind = 'individual') AS countries
    FROM chapterd.active_members WHERE counted_as = 'chapter' AND kind IS NOT NULL),
left_out AS MATERIALIZED (
    SELECT count(*) FROM chapterd.active_members WHERE counted_as = 'revoked' AND kind IS NOT NULL),
people AS MATERIALIZED (SELECT count(*) FROM chapterd.persons)
SELECT memberships, individuals, organizations, affiliates, countries,
       CASE WHEN (SELECT node FROM chapterd.about) = 'hq' THEN (TABLE people) END AS persons,
       (TABLE left_out) AS revoked
FROM totals;
COMMENT ON COLUMN chapterd.counts.revoked IS 'Active memberships in revoked chapters. The other columns leave them out';

CREATE OR REPLACE VIEW chapterd.growth AS
SELECT month, count(*) AS joined,
       (sum(count(*)) OVER (ORDER BY month NULLS FIRST))::bigint AS memberships
FROM (SELECT date_trunc('month', shared_joined::timestamp)::date AS month
      FROM chapterd.active_members WHERE counted_as = 'chapter' AND kind IS NOT NULL) months
GROUP BY month;
COMMENT ON COLUMN chapterd.growth.month IS 'NULL if the date of joining is unknown or not shared with every node. Those members are in every running total';

DO $$
DECLARE
    name       text;
    key        text;
    counted_as text;
BEGIN
    FOR name, key, counted_as IN VALUES
        ('counts_by_chapter', 'chapter', 'chapter'),
        ('counts_by_country', 'shared_country AS country', 'chapter'),
        ('counts_by_region', 'region', 'chapter'),
        ('counts_by_group', 'chapter', 'group')
    LOOP
        EXECUTE format($view$
            CREATE OR REPLACE VIEW chapterd.%I AS
            SELECT %s, count(*) AS memberships,
                   count(*) FILTER (WHERE kind = 'individual') AS individuals,
                   count(*) FILTER (WHERE kind = 'organization') AS organizations,
                   count(*) FILTER (WHERE kind = 'affiliate') AS affiliates
            FROM chapterd.active_members WHERE counted_as = %L AND kind IS NOT NULL GROUP BY 1
            $view$, name, key, counted_as);
    END LOOP;
END
$$;
COMMENT ON VIEW chapterd.counts_by_region IS 'Active members by region, as in chapterctl counts --by region. NULL stands for the chapters without a region';
COMMENT ON VIEW chapterd.counts_by_group IS 'Active members of each interest group. The other counts leave them out';

-- --- count dates -------------------------------------------------------------------------------

CREATE VIEW chapterd.closed_tallies_by_region AS
SELECT date, region, sum(memberships)::bigint AS memberships,
       sum(individuals)::bigint AS individuals, sum(organizations)::bigint AS organizations,
       sum(affiliates)::bigint AS affiliates
FROM chapterd.closed_tallies LEFT JOIN chapterd.chapter roster USING (chapter)
WHERE (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd')
GROUP BY date, region;
COMMENT ON VIEW chapterd.closed_tallies_by_region IS 'The subtotals of each closed count date, by the present region of each chapter';

CREATE VIEW chapterd.group_tallies AS
WITH opened AS MATERIALIZED (
    SELECT date, groups FROM chapterd.tally WHERE chapter = 'hq' AND counted = 'hq')
SELECT date, chapter, individuals + organizations + affiliates AS memberships,
       individuals, organizations, affiliates, countries
FROM chapterd.tally JOIN opened USING (date)
WHERE chapter = counted AND opened.groups ? chapter
  AND (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd');
COMMENT ON VIEW chapterd.group_tallies IS 'The tally of each interest group on each count date. It is no part of the result';

-- --- mailing lists and offices -----------------------------------------------------------------

-- An unsubscription holds in whichever chapter it was recorded, even a revoked one.
CREATE OR REPLACE VIEW chapterd.recipients AS
SELECT mailbox AS email, regexp_replace(name, '[[:cntrl:]]', ' ', 'g') AS name,
       chapter, id, kind, country, language
FROM chapterd.active_members
WHERE counted_as <> 'revoked' AND mailbox IS NOT NULL
  AND NOT EXISTS (SELECT FROM (SELECT mailbox FROM chapterd.member WHERE unsubscribed
                               UNION SELECT mailbox FROM chapterd.kept_unsubscription) gone
                  WHERE gone.mailbox = active_members.mailbox);
COMMENT ON VIEW chapterd.recipients IS 'Active memberships outside revoked chapters, with an address that has unsubscribed in no chapter. Select DISTINCT email for lists of your own';

CREATE VIEW chapterd.serving_offices AS
SELECT chapter, office.id, body, seat, holder, appointed_by, begins, ends
FROM chapterd.office LEFT JOIN chapterd.chapter roster USING (chapter)
WHERE state IS DISTINCT FROM 'revoked' AND body IS NOT NULL AND seat IS NOT NULL
  AND (now() AT TIME ZONE 'UTC')::date
      BETWEEN begins AND coalesce(ends - (other @> '{"left": true}')::integer, 'infinity')
  AND (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd');
COMMENT ON VIEW chapterd.serving_offices IS 'The terms that chapterctl offices list shows as serving. A revoked chapter has none';
COMMENT ON TABLE chapterd.office IS 'Terms of office as they were published, also by revoked chapters. The view serving_offices has the present ones';

-- A view reads with its owner's privileges, and another administrator may run this migration.
DO $$
DECLARE
    name  text;
    owner regrole := (SELECT relowner FROM pg_class WHERE oid = 'chapterd.recipients'::regclass);
BEGIN
    FOREACH name IN ARRAY '{active_members,kept_unsubscription}'::text[] LOOP
        EXECUTE format('ALTER TABLE chapterd.%I OWNER TO %s', name, owner);
    END LOOP;
END
$$;
