-- SPDX-License-Identifier: MPL-2.0
-- Create the two roles and grant their privileges.  Every init runs this script, because a dump
-- does not contain roles.
DO $$
DECLARE
    name text;
BEGIN
    FOREACH name IN ARRAY ARRAY['chapterd_reader', 'chapterd_writer'] LOOP
        IF to_regrole(name) IS NULL THEN
            EXECUTE format('CREATE ROLE %I NOLOGIN', name);
        END IF;
    END LOOP;
    FOR name IN SELECT unnest(tables) FROM chapterd.about LOOP
        EXECUTE format('GRANT INSERT, DELETE ON chapterd.%I TO chapterd_writer', name);
    END LOOP;
    FOR name IN SELECT attname FROM pg_attribute WHERE attrelid = 'chapterd.about'::regclass
                AND attnum > 0 AND NOT attisdropped AND attname NOT IN ('version', 'tables') LOOP
        EXECUTE format('GRANT UPDATE (%I) ON chapterd.about TO chapterd_writer', name);
    END LOOP;
    -- verify rebuilds the rows in temporary tables to compare them.
    EXECUTE format('GRANT TEMPORARY ON DATABASE %I TO chapterd_writer', current_database());
END
$$;
GRANT USAGE ON SCHEMA chapterd TO chapterd_reader, chapterd_writer;
GRANT SELECT ON ALL TABLES IN SCHEMA chapterd TO chapterd_reader, chapterd_writer;
