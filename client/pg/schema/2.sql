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
COMMENT ON TABLE chapterd.office IS 'Terms of office, past ones too: trustees at hq, officers at their chapter';
COMMENT ON COLUMN chapterd.office.holder IS 'The name of an officer is for HQ and the own chapter; elsewhere NULL';
COMMENT ON COLUMN chapterd.office.ends IS 'The last day; NULL for an open end';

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
COMMENT ON COLUMN chapterd.income.amount IS 'In the smallest unit of the currency, such as cents; NULL but at HQ';
COMMENT ON COLUMN chapterd.income.currency IS 'ISO 4217; NULL but at HQ';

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
COMMENT ON TABLE chapterd.tally IS 'Active members when a day began, as each feed states them now, late ones too. chapterctl days show says which ones count';
COMMENT ON COLUMN chapterd.tally.chapter IS 'Who published it';
COMMENT ON COLUMN chapterd.tally.counted IS 'Whose members these are: the same, but where HQ counted in the place of a chapter';
COMMENT ON COLUMN chapterd.tally.counted_at IS 'The moment that the figures are of; NULL where clocks differed';
COMMENT ON COLUMN chapterd.tally.countries IS 'Active members by country; "" for those without one';
