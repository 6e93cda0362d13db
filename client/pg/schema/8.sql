-- SPDX-License-Identifier: MPL-2.0
-- Version 8 gives the number of members by country and on each closed count date.
-- After this script, chapterd-pg fills the new column from record.
UPDATE chapterd.about SET version = 8;

ALTER TABLE chapterd.result ADD COLUMN members bigint;
COMMENT ON COLUMN chapterd.result.members IS 'The size of the federation, as HQ signed it. The figures by kind are memberships';
COMMENT ON COLUMN chapterd.closed_tallies.linked IS 'How many of the memberships belong to people who are counted at HQ. closed_counts has the number of members';

CREATE VIEW chapterd.closed_counts AS
SELECT date, members, individuals + organizations + affiliates AS memberships FROM chapterd.result
WHERE (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = 'chapterd');
COMMENT ON VIEW chapterd.closed_counts IS 'The size of the federation on each closed count date, as in chapterctl days show';

CREATE OR REPLACE VIEW chapterd.counts_by_country AS
SELECT shared_country AS country, count(*) AS memberships,
       count(*) FILTER (WHERE kind = 'individual') AS individuals,
       count(*) FILTER (WHERE kind = 'organization') AS organizations,
       count(*) FILTER (WHERE kind = 'affiliate') AS affiliates,
       count(*) FILTER (WHERE is_linked) AS linked, count(*) FILTER (WHERE NOT is_linked) AS members
FROM chapterd.active_members WHERE counted_as = 'chapter' AND kind IS NOT NULL GROUP BY 1;
COMMENT ON COLUMN chapterd.counts_by_country.members IS 'The memberships that are not linked. They add up to counts.members';
