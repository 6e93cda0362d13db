-- SPDX-License-Identifier: MPL-2.0
-- Version 6 adds member classes, and counts different names with one address as different people.
-- After this script, chapterd-pg fills the new columns from record.
UPDATE chapterd.about SET version = 6, tables = tables || '{class}';

ALTER TABLE chapterd.member ADD COLUMN member_class text COLLATE "C";
DO $$
BEGIN
    ALTER TABLE chapterd.member ALTER member_class SET STATISTICS 0;
EXCEPTION WHEN feature_not_supported THEN
    NULL; -- Citus cannot change this for a table that is already distributed
END
$$;
COMMENT ON COLUMN chapterd.member.member_class IS 'A member whose value is not in the table class counts as having no class';

CREATE TABLE chapterd.class (
    chapter text COLLATE "C",
    id      uuid,
    name    text COLLATE "C",
    votes   boolean NOT NULL,
    seq     bigint NOT NULL,
    PRIMARY KEY (chapter, id, name)
);
COMMENT ON TABLE chapterd.class IS 'The member classes that HQ has declared, as in chapterctl classes';

ALTER TABLE chapterd.tally
    ADD COLUMN breakdown bytea NOT NULL DEFAULT '',
    ADD COLUMN classes   jsonb NOT NULL DEFAULT '[]';
COMMENT ON COLUMN chapterd.tally.breakdown IS 'The signed figures by class. Empty if the tally has no valid ones';
COMMENT ON COLUMN chapterd.tally.classes IS 'The same figures, decoded. Use the view closed_tallies_by_class';

ALTER TABLE chapterd.result ADD COLUMN breakdowns bytea;
COMMENT ON COLUMN chapterd.result.breakdowns IS 'The hash of the breakdowns with which HQ closed the date. NULL if an older HQ closed it';

CREATE FUNCTION chapterd.extend_hash(bytea, bytea) RETURNS bytea
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT pg_catalog.sha256($1 || $2)';
CREATE AGGREGATE chapterd.hash_breakdowns(bytea) (
    SFUNC = chapterd.extend_hash, STYPE = bytea,
    INITCOND = '\x0000000000000000000000000000000000000000000000000000000000000000');
GRANT EXECUTE ON FUNCTION chapterd.extend_hash, chapterd.hash_breakdowns TO PUBLIC;

-- A mark covers only the tally, so a chapter could replace its breakdown after the date is closed.
-- Such a date has no rows, just as chapterctl days show has no sum by class for it.
CREATE VIEW chapterd.closed_tallies_by_class AS
WITH closed AS MATERIALIZED (SELECT date, marks, breakdowns FROM chapterd.result),
counting AS MATERIALIZED (
    SELECT date, counted, breakdown, classes, breakdowns
    FROM chapterd.tally JOIN closed USING (date) WHERE marks ->> counted = mark),
confirmed AS (
    SELECT date FROM counting GROUP BY date, breakdowns
    HAVING breakdowns IS NULL OR breakdowns = chapterd.hash_breakdowns(breakdown ORDER BY counted))
SELECT date, counted AS chapter, class COLLATE "C" AS class,
       individuals + organizations + affiliates AS memberships,
       individuals, organizations, affiliates,
       CASE WHEN breakdown <> '' THEN expired END AS expired, breakdown <> '' AS has_breakdown
FROM counting JOIN confirmed USING (date),
     jsonb_to_recordset(classes) AS line(class text, individuals bigint, organizations bigint,
                                         affiliates bigint, expired bigint)
WHERE (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd');
COMMENT ON VIEW chapterd.closed_tallies_by_class IS 'The rows of closed_tallies, divided by class as in chapterctl days show. NULL stands for the members without a class';
COMMENT ON COLUMN chapterd.closed_tallies_by_class.expired IS 'How many of the memberships had an end date before the count date';
COMMENT ON COLUMN chapterd.closed_tallies_by_class.has_breakdown IS 'False if the chapter signed no figures by class. All its members then count as having no class';

-- An address stands for as many people as it has names in the chapter where it has the most.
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
addresses AS MATERIALIZED (SELECT count(*) FROM chapterd.persons),
households AS MATERIALIZED (
    SELECT mailbox, count(DISTINCT lower(name)) AS names FROM chapterd.active_members
    WHERE counted_as = 'chapter' AND kind = 'individual' AND mailbox IS NOT NULL
    GROUP BY mailbox, chapter HAVING count(DISTINCT lower(name)) > 1),
further AS (
    SELECT coalesce(sum(names - 1), 0)::bigint
    FROM (SELECT max(names) AS names FROM households GROUP BY mailbox) largest)
SELECT memberships, individuals, organizations, affiliates, countries,
       CASE WHEN (SELECT node FROM chapterd.about) = 'hq'
            THEN (TABLE addresses) + (TABLE further) END AS persons,
       (TABLE left_out) AS revoked
FROM totals;
