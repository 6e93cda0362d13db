-- SPDX-License-Identifier: MPL-2.0
-- Version 10 sends no mail to a person who has died, even while one of their chapters is offline.
UPDATE chapterd.about SET version = 10;

-- A chapter's linked member stays active until the chapter has heard of the death.
CREATE OR REPLACE VIEW chapterd.recipients AS
SELECT mailbox AS email, regexp_replace(name, '[[:cntrl:]]', ' ', 'g') AS name,
       chapter, id, kind, country, language
FROM chapterd.active_members
WHERE counted_as <> 'revoked' AND mailbox IS NOT NULL
  AND NOT EXISTS (SELECT FROM (SELECT mailbox FROM chapterd.member WHERE unsubscribed
                               UNION SELECT mailbox FROM chapterd.kept_unsubscription) gone
                  WHERE gone.mailbox = active_members.mailbox)
  AND NOT EXISTS (SELECT FROM (SELECT DISTINCT id FROM chapterd.member
                               WHERE other ->> 'hq_id' IN (
                                   SELECT DISTINCT id::text FROM chapterd.member
                                   WHERE chapter = 'hq' AND status = 'left'
                                     AND other ->> 'deceased' ~ '^(yes|\d{4}-\d\d-\d\d)$')) deceased
                  WHERE deceased.id = active_members.id);
