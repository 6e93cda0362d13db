-- SPDX-License-Identifier: MPL-2.0
-- Version 6 counts different names with one address in one chapter as different people.
UPDATE chapterd.about SET version = 6;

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
