-- SPDX-License-Identifier: MPL-2.0
-- Version 3 makes the views count as chapterctl does, and adds the results of closed count dates.
UPDATE chapterd.about SET version = 3, tables = tables || '{result}';

ALTER TABLE chapterd.member
    ADD COLUMN shared_country text COLLATE "C",
    ADD COLUMN shared_joined  date;
COMMENT ON COLUMN chapterd.member.shared_country IS 'The country if every node may see it, and otherwise NULL. Counts use this column';
COMMENT ON COLUMN chapterd.member.shared_joined IS 'The date of joining if every node may see it, and otherwise NULL. Counts use this column';

ALTER TABLE chapterd.tally ADD COLUMN mark text COLLATE "C";
COMMENT ON COLUMN chapterd.tally.mark IS 'The start of the hash of the signed tally, by which a result names it';
COMMENT ON TABLE chapterd.tally IS 'Every published tally, including late ones and those of open count dates. Do not add them up: closed_tallies has the ones that count';

CREATE TABLE chapterd.result (
    chapter       text COLLATE "C",
    id            uuid,
    date          date NOT NULL,
    purpose       text,
    individuals   bigint NOT NULL,
    organizations bigint NOT NULL,
    affiliates    bigint NOT NULL,
    marks         jsonb NOT NULL,
    seq           bigint NOT NULL,
    PRIMARY KEY (chapter, id)
);
COMMENT ON TABLE chapterd.result IS 'The totals of each closed count date, as in chapterctl days show';
COMMENT ON COLUMN chapterd.result.purpose IS 'dues, election or report. NULL if HQ declared none';
COMMENT ON COLUMN chapterd.result.marks IS 'The mark of the tally that counts, by chapter';

CREATE VIEW chapterd.closed_tallies AS
SELECT date, counted AS chapter, individuals + organizations + affiliates AS memberships,
       individuals, organizations, affiliates, countries,
       CASE WHEN chapter = counted THEN 'chapter' ELSE 'hq' END AS counted_by
FROM chapterd.tally
WHERE EXISTS (SELECT FROM chapterd.result
              WHERE result.date = tally.date AND result.marks ->> tally.counted = tally.mark);
COMMENT ON VIEW chapterd.closed_tallies IS 'The one tally that counts for each chapter on each closed count date, as in chapterctl days show';

CREATE OR REPLACE VIEW chapterd.counts_by_country AS
SELECT shared_country AS country, count(*) AS memberships,
       count(*) FILTER (WHERE kind = 'individual') AS individuals,
       count(*) FILTER (WHERE kind = 'organization') AS organizations,
       count(*) FILTER (WHERE kind = 'affiliate') AS affiliates
FROM chapterd.member WHERE status = 'active' AND kind IS NOT NULL GROUP BY shared_country;
COMMENT ON VIEW chapterd.counts_by_country IS 'Active members by country, as in chapterctl counts --by country. NULL stands for a country that is unknown or not shared with every node';

CREATE OR REPLACE VIEW chapterd.growth AS
SELECT month, count(*) AS joined,
       (sum(count(*)) OVER (ORDER BY month NULLS FIRST))::bigint AS memberships
FROM (SELECT date_trunc('month', shared_joined::timestamp)::date AS month
      FROM chapterd.member WHERE status = 'active' AND kind IS NOT NULL) months
GROUP BY month;
COMMENT ON VIEW chapterd.growth IS 'Today''s active members by month of joining, as in chapterctl counts --by month. Former members are missing. The table result has the true figures of past dates';

CREATE VIEW chapterd.counts_by_chapter AS
SELECT chapter, count(*) AS memberships,
       count(*) FILTER (WHERE kind = 'individual') AS individuals,
       count(*) FILTER (WHERE kind = 'organization') AS organizations,
       count(*) FILTER (WHERE kind = 'affiliate') AS affiliates
FROM chapterd.member WHERE status = 'active' AND kind IS NOT NULL GROUP BY chapter;
COMMENT ON VIEW chapterd.counts_by_chapter IS 'Active members by chapter, as in chapterctl counts --by chapter';

CREATE VIEW chapterd.counts AS
SELECT count(*) AS memberships,
       count(*) FILTER (WHERE kind = 'individual') AS individuals,
       count(*) FILTER (WHERE kind = 'organization') AS organizations,
       count(*) FILTER (WHERE kind = 'affiliate') AS affiliates,
       count(DISTINCT shared_country) FILTER (WHERE kind = 'individual') AS countries,
       CASE WHEN (SELECT node FROM chapterd.about) = 'hq'
            THEN (SELECT count(*) FROM chapterd.persons) END AS persons,
       count(*) FILTER (WHERE member.chapter IN (SELECT roster.chapter FROM chapterd.chapter roster
                                                 WHERE state = 'revoked')) AS revoked
FROM chapterd.member WHERE status = 'active' AND kind IS NOT NULL;
COMMENT ON VIEW chapterd.counts IS 'One row with the totals of chapterctl counts';
COMMENT ON COLUMN chapterd.counts.countries IS 'The countries that have an active individual';
COMMENT ON COLUMN chapterd.counts.persons IS 'Distinct persons. NULL except at HQ, because only HQ has all e-mail addresses';
COMMENT ON COLUMN chapterd.counts.revoked IS 'How many of the memberships are in revoked chapters';

COMMENT ON VIEW chapterd.persons IS 'Active individuals, with one row for all who share an e-mail address. At a chapter, which lacks the addresses of other chapters, a person may have several rows';
