-- SPDX-License-Identifier: MPL-2.0
-- Version 9 lets counts.persons ignore the case of all letters, also with the locale C.
UPDATE chapterd.about SET version = 9;

IF lower('É') <> 'é' AND EXISTS (SELECT FROM pg_collation WHERE collname = 'und-x-icu') THEN
    EXECUTE 'CREATE OR REPLACE VIEW chapterd.counts AS ' || regexp_replace(
        pg_get_viewdef('chapterd.counts'), '(lower\([\w.]*name)\)', '\1 COLLATE "und-x-icu")', 'g');
END IF;
