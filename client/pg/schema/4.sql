-- SPDX-License-Identifier: MPL-2.0
-- Version 4 makes the views fail while the copy is incomplete, and keeps personal data out of the
-- planner's statistics.
ALTER TABLE chapterd.about
    ADD COLUMN incomplete text DEFAULT 'The first load has not finished.',
    ADD COLUMN problem    text;
COMMENT ON COLUMN chapterd.about.incomplete IS 'Why the views refuse to answer. NULL once the database has held all data of the federation';
COMMENT ON COLUMN chapterd.about.problem IS 'The error that keeps chapterd-pg run from updating the database, if it could record one';
UPDATE chapterd.about SET version = 4;

-- An existing database stays in use if it has every feed.  Otherwise `run` decides.
DO $$
DECLARE
    own  text := (SELECT node FROM chapterd.about);
    held text[] := ARRAY(SELECT chapter || ' ' || tier FROM chapterd.position);
BEGIN
    IF 'hq federation' = ANY (held)
       AND held @> ARRAY(SELECT chapter || ' ' || tier FROM chapterd.heard)
       AND held @> ARRAY(SELECT chapter || ' federation' FROM chapterd.chapter
                         WHERE state = 'enrolled')
       AND held @> ARRAY(SELECT chapter || ' hq' FROM chapterd.chapter
                         WHERE state = 'enrolled' AND own IN ('hq', chapter)) THEN
        UPDATE chapterd.about SET incomplete = NULL;
    END IF;
END
$$;

-- The function runs with its owner's privileges, because a reader may have access to a single view.
CREATE FUNCTION chapterd.require_complete() RETURNS boolean
LANGUAGE plpgsql STABLE PARALLEL RESTRICTED SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    reason text;
BEGIN
    -- A restore creates the primary keys after it has loaded the rows.
    SELECT CASE WHEN (SELECT bool_and(to_regclass('chapterd.' || name || '_pkey') IS NOT NULL)
                      FROM unnest(tables) name)
                THEN coalesce(incomplete, '') END
    INTO reason FROM chapterd.about;
    IF reason = '' THEN
        RETURN true;
    END IF;
    RAISE object_not_in_prerequisite_state USING
        MESSAGE = 'the copy of chapterd''s data is incomplete. '
                  || coalesce(reason, 'A restore has not finished.'),
        HINT = 'Run chapterd-pg status.';
END
$$;
COMMENT ON FUNCTION chapterd.require_complete IS 'Return true, or fail if the copy is incomplete';
GRANT EXECUTE ON FUNCTION chapterd.require_complete TO PUBLIC;

-- These two views keep their results, in a form that Citus can plan.
CREATE OR REPLACE VIEW chapterd.closed_tallies AS
WITH closed AS MATERIALIZED (SELECT date, marks FROM chapterd.result)
SELECT date, counted AS chapter, individuals + organizations + affiliates AS memberships,
       individuals, organizations, affiliates, countries,
       CASE WHEN chapter = counted THEN 'chapter' ELSE 'hq' END AS counted_by
FROM chapterd.tally
WHERE EXISTS (SELECT FROM closed
              WHERE closed.date = tally.date AND closed.marks ->> tally.counted = tally.mark);

CREATE OR REPLACE VIEW chapterd.counts AS
WITH totals AS MATERIALIZED (
    SELECT count(*) AS memberships,
           count(*) FILTER (WHERE kind = 'individual') AS individuals,
           count(*) FILTER (WHERE kind = 'organization') AS organizations,
           count(*) FILTER (WHERE kind = 'affiliate') AS affiliates,
           count(DISTINCT shared_country) FILTER (WHERE kind = 'individual') AS countries,
           count(*) FILTER (WHERE roster.state = 'revoked') AS revoked
    FROM chapterd.member LEFT JOIN chapterd.chapter roster USING (chapter)
    WHERE status = 'active' AND kind IS NOT NULL),
people AS MATERIALIZED (SELECT count(*) FROM chapterd.persons)
SELECT memberships, individuals, organizations, affiliates, countries,
       CASE WHEN (SELECT node FROM chapterd.about) = 'hq' THEN (TABLE people) END AS persons,
       revoked
FROM totals;

-- Add the check to each view.  The views sympa and mailman get it from recipients.  The subquery
-- runs once, even if there are no rows.  It reads a catalog so that Citus runs it on the
-- coordinator, which has the table about.
DO $$
DECLARE
    name text;
BEGIN
    FOREACH name IN ARRAY '{recipients,persons,counts,counts_by_chapter,counts_by_country,growth,closed_tallies}'::text[] LOOP
        EXECUTE format('CREATE OR REPLACE VIEW chapterd.%I AS SELECT * FROM (%s) unchecked WHERE'
                       ' (SELECT chapterd.require_complete() FROM pg_namespace WHERE nspname = ''chapterd'')',
                       name, rtrim(pg_get_viewdef(('chapterd.' || name)::regclass), ';'));
    END LOOP;
END
$$;

-- ANALYZE keeps sample values, and never removes them from a table that has become empty.  Only a
-- superuser may delete them, so replace them with meaningless ones, and then stop the sampling.
-- After this script, chapterd-pg derives member and office from record again.
CREATE TEMPORARY TABLE kept ON COMMIT DROP AS TABLE chapterd.record;
-- An empty table needs a row to be analyzed.
INSERT INTO chapterd.record VALUES ('', gen_random_uuid(), '', false, 0, 0, '');
INSERT INTO chapterd.member (chapter, id, seq) VALUES ('', gen_random_uuid(), 0);
INSERT INTO chapterd.office (chapter, id, seq) VALUES ('', gen_random_uuid(), 0);
UPDATE chapterd.record SET packed = uuid_send(id);
UPDATE chapterd.member SET name = id, email = id, mailbox = id, city = id, phone = id,
                           external_id = id, notes = id, other = '{}';
UPDATE chapterd.office SET holder = id, other = '{}';
DO $$
DECLARE
    name    text;
    columns text[];
BEGIN
    FOR name, columns IN VALUES
        ('record', '{packed}'::text[]),
        ('member', '{name,email,mailbox,city,phone,external_id,notes,other}'),
        ('office', '{holder,other}')
    LOOP
        IF EXISTS (SELECT FROM pg_stats WHERE schemaname = 'chapterd' AND tablename = name) THEN
            EXECUTE format('ANALYZE chapterd.%I (%s)', name, array_to_string(columns, ', '));
        END IF;
        BEGIN
            EXECUTE format('ALTER TABLE chapterd.%I ALTER %s SET STATISTICS 0', name,
                           array_to_string(columns, ' SET STATISTICS 0, ALTER '));
        EXCEPTION WHEN feature_not_supported THEN
            NULL; -- Citus cannot change this for a table that is already distributed
        END;
    END LOOP;
END
$$;
DELETE FROM chapterd.record;
DELETE FROM chapterd.member;
DELETE FROM chapterd.office;
INSERT INTO chapterd.record TABLE kept;
