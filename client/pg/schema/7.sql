-- SPDX-License-Identifier: MPL-2.0
-- Version 7 counts a person once who joined at HQ and is a linked member of chapters.
-- After this script, chapterd-pg fills the new column from record.
UPDATE chapterd.about SET version = 7;

ALTER TABLE chapterd.tally ADD COLUMN linked bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN chapterd.tally.linked IS 'How many of the active members are also counted at HQ';

CREATE OR REPLACE VIEW chapterd.active_members AS
SELECT chapter, member.id, kind, member.name, mailbox, member.country, language,
       shared_country, shared_joined, region,
       CASE WHEN state = 'revoked' THEN 'revoked' ELSE coalesce(type, 'chapter') END AS counted_as,
       (other ->> 'hq_link' IN ('home', 'extra')) IS TRUE AS is_linked
FROM chapterd.member LEFT JOIN chapterd.chapter roster USING (chapter)
WHERE status = 'active'
  AND (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd');
COMMENT ON COLUMN chapterd.active_members.is_linked IS 'The person joined at HQ, and counts through the record there';

CREATE OR REPLACE VIEW chapterd.persons AS
SELECT mailbox, min(name) AS name, array_agg(chapter ORDER BY chapter, id) AS chapters,
       array_agg(id ORDER BY chapter, id) AS ids
FROM chapterd.active_members WHERE counted_as = 'chapter' AND kind = 'individual' AND NOT is_linked
GROUP BY mailbox, CASE WHEN mailbox IS NULL THEN chapter || id::text END;

CREATE OR REPLACE VIEW chapterd.counts AS
WITH totals AS MATERIALIZED (
    SELECT count(*) AS memberships, count(*) FILTER (WHERE is_linked) AS linked,
           count(*) FILTER (WHERE kind = 'individual') AS individuals,
           count(*) FILTER (WHERE kind = 'organization') AS organizations,
           count(*) FILTER (WHERE kind = 'affiliate') AS affiliates,
           count(DISTINCT shared_country) FILTER (WHERE kind = 'individual' AND NOT is_linked) AS countries
    FROM chapterd.active_members WHERE counted_as = 'chapter' AND kind IS NOT NULL),
left_out AS MATERIALIZED (
    SELECT count(*) FROM chapterd.active_members WHERE counted_as = 'revoked' AND kind IS NOT NULL),
addresses AS MATERIALIZED (SELECT count(*) FROM chapterd.persons),
households AS MATERIALIZED (
    SELECT mailbox, count(DISTINCT lower(name)) AS names FROM chapterd.active_members
    WHERE counted_as = 'chapter' AND kind = 'individual' AND mailbox IS NOT NULL AND NOT is_linked
    GROUP BY mailbox, chapter HAVING count(DISTINCT lower(name)) > 1),
further AS (
    SELECT coalesce(sum(names - 1), 0)::bigint
    FROM (SELECT max(names) AS names FROM households GROUP BY mailbox) largest)
SELECT memberships, individuals, organizations, affiliates, countries,
       CASE WHEN (SELECT node FROM chapterd.about) = 'hq'
            THEN (TABLE addresses) + (TABLE further) END AS persons,
       (TABLE left_out) AS revoked, linked, memberships - linked AS members
FROM totals;
COMMENT ON COLUMN chapterd.counts.linked IS 'How many of the memberships belong to people who are counted at HQ';
COMMENT ON COLUMN chapterd.counts.members IS 'The size of the federation: the memberships without the linked ones';

CREATE OR REPLACE VIEW chapterd.growth AS
SELECT month, count(*) AS joined,
       (sum(count(*)) OVER earlier)::bigint AS memberships,
       (sum(count(*) FILTER (WHERE NOT is_linked)) OVER earlier)::bigint AS members
FROM (SELECT date_trunc('month', shared_joined::timestamp)::date AS month, is_linked
      FROM chapterd.active_members WHERE counted_as = 'chapter' AND kind IS NOT NULL) months
GROUP BY month WINDOW earlier AS (ORDER BY month NULLS FIRST);
COMMENT ON COLUMN chapterd.growth.members IS 'The running total without linked memberships';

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
                   count(*) FILTER (WHERE kind = 'affiliate') AS affiliates,
                   count(*) FILTER (WHERE is_linked) AS linked
            FROM chapterd.active_members WHERE counted_as = %L AND kind IS NOT NULL GROUP BY 1
            $view$, name, key, counted_as);
    END LOOP;
END
$$;

CREATE OR REPLACE VIEW chapterd.closed_tallies AS
WITH closed AS MATERIALIZED (SELECT date, marks FROM chapterd.result)
SELECT date, counted AS chapter, individuals + organizations + affiliates AS memberships,
       individuals, organizations, affiliates, countries,
       CASE WHEN chapter = counted THEN 'chapter' ELSE 'hq' END AS counted_by, linked
FROM chapterd.tally
WHERE EXISTS (SELECT FROM closed
              WHERE closed.date = tally.date AND closed.marks ->> tally.counted = tally.mark)
  AND (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd');
COMMENT ON COLUMN chapterd.closed_tallies.linked IS 'Subtract the sum of this column to count each person once';

CREATE OR REPLACE VIEW chapterd.closed_tallies_by_region AS
SELECT date, region, sum(memberships)::bigint AS memberships,
       sum(individuals)::bigint AS individuals, sum(organizations)::bigint AS organizations,
       sum(affiliates)::bigint AS affiliates, sum(linked)::bigint AS linked
FROM chapterd.closed_tallies LEFT JOIN chapterd.chapter roster USING (chapter)
WHERE (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd')
GROUP BY date, region;
