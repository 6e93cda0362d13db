-- SPDX-License-Identifier: MPL-2.0
-- Version 2 adds the tables for offices, income and tallies.
UPDATE chapterd.about SET version = 2, tables = tables || '{office,income,tally}';

CREATE TABLE chapterd.office (
    chapter      text COLLATE "C",
    id           uuid,
    body         text,
    seat         text,
    holder       text,
    appointed_by text,
    begins       date,
    ends         date,
    other        jsonb NOT NULL DEFAULT '{}',
    seq          bigint NOT NULL,
    PRIMARY KEY (chapter, id)
);
CREATE INDEX office_ends ON chapterd.office (ends);
COMMENT ON TABLE chapterd.office IS 'Past and present terms of office. Trustees belong to hq, and officers to their chapter';
COMMENT ON COLUMN chapterd.office.holder IS 'The name of the holder. For an officer it is NULL except at HQ and at that chapter';
COMMENT ON COLUMN chapterd.office.ends IS 'The last day of the term. NULL if no end is set';

CREATE TABLE chapterd.income (
    chapter  text COLLATE "C",
    id       uuid,
    source   text,
    year     bigint,
    amount   bigint,
    currency text,
    other    jsonb NOT NULL DEFAULT '{}',
    seq      bigint NOT NULL,
    PRIMARY KEY (chapter, id)
);
CREATE INDEX income_year ON chapterd.income (year);
COMMENT ON TABLE chapterd.income IS 'The income of the federation, by source and year';
COMMENT ON COLUMN chapterd.income.amount IS 'The amount in the smallest unit of the currency, such as cents. NULL except at HQ';
COMMENT ON COLUMN chapterd.income.currency IS 'ISO 4217. NULL except at HQ';

CREATE TABLE chapterd.tally (
    chapter       text COLLATE "C",
    id            uuid,
    date          date NOT NULL,
    counted       text COLLATE "C" NOT NULL,
    counted_at    timestamptz,
    individuals   bigint NOT NULL,
    organizations bigint NOT NULL,
    affiliates    bigint NOT NULL,
    countries     jsonb NOT NULL,
    seq           bigint NOT NULL,
    PRIMARY KEY (chapter, id)
);
CREATE INDEX tally_date ON chapterd.tally (date);
COMMENT ON TABLE chapterd.tally IS 'Active members at the start of each count date, as currently published, including late tallies. chapterctl days show lists the ones that count';
COMMENT ON COLUMN chapterd.tally.chapter IS 'The node that published the tally';
COMMENT ON COLUMN chapterd.tally.counted IS 'The chapter whose members were counted. It differs from chapter if HQ counted in its place';
COMMENT ON COLUMN chapterd.tally.counted_at IS 'The time to which the figures refer. NULL if the clocks disagreed';
COMMENT ON COLUMN chapterd.tally.countries IS 'Active members by country. The key "" is for members without a country';
