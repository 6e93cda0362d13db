/* SPDX-License-Identifier: MPL-2.0 */
/* governance.c - Encode and decode offices, income and the rules for chapters. */
#include "proto/members/governance.h"

static bool get_text(struct slice map, const char *key, size_t size_max, struct slice *out)
{
    struct slice text;

    if (!mp_map_get_text(map, key, &text) || text.size == 0 || text.size > size_max)
        return false;
    *out = text;
    return true;
}

static void write_text(struct mp_writer *writer, const char *key, struct slice text)
{
    if (text.size == 0)
        return;
    mp_write_text(writer, key);
    mp_write_str(writer, text);
}

static void write_date(struct mp_writer *writer, const char *key, int32_t days)
{
    char text[DATE_TEXT_SIZE];

    date_format(days, text);
    mp_write_key_text(writer, key, text);
}

/* --- offices ------------------------------------------------------------------------------ */

void office_write(struct mp_writer *writer, const struct office *office, enum tier tier,
                  enum tier holder_tier)
{
    const struct slice holder = tier == holder_tier ? office->holder : SLICE_NONE;
    const bool ends = office->ends != OFFICE_OPEN_END;

    if (tier != TIER_FEDERATION) {
        mp_write_map(writer, holder.size != 0);
        write_text(writer, "holder", holder);
        return;
    }
    mp_write_map(writer, 3u + (office->appointed_by.size != 0) + ends + (holder.size != 0) +
                             office->left);
    write_text(writer, "appointed_by", office->appointed_by);
    write_date(writer, "begins", office->begins);
    write_text(writer, "body", office->body);
    if (ends)
        write_date(writer, "ends", office->ends);
    write_text(writer, "holder", holder);
    if (office->left)
        mp_write_key_bool(writer, "left", true);
    write_text(writer, "seat", office->seat);
}

bool office_read(const struct change *record, struct office *out_office)
{
    const struct slice value = record->value[TIER_FEDERATION];
    struct office office = { .ends = OFFICE_OPEN_END };
    struct mp_reader left;

    if (!get_text(value, "body", SEAT_TEXT_MAX, &office.body) ||
        !get_text(value, "seat", SEAT_TEXT_MAX, &office.seat) ||
        !date_parse(mp_map_text(value, "begins"), &office.begins) ||
        (mp_map_get(value, "ends").size != 0 &&
         !date_parse(mp_map_text(value, "ends"), &office.ends)) ||
        office.ends < office.begins)
        return false;
    (void)get_text(value, "appointed_by", SEAT_TEXT_MAX, &office.appointed_by);
    if (!get_text(value, "holder", HOLDER_TEXT_MAX, &office.holder))
        (void)get_text(record->value[TIER_HQ], "holder", HOLDER_TEXT_MAX, &office.holder);
    mp_reader_init(&left, mp_map_get(value, "left"));
    office.left = mp_read_bool(&left);
    memcpy(office.id, record->id, ID_SIZE);
    *out_office = office;
    return true;
}

bool office_has_ended(const struct office *office, int32_t day)
{
    return office->left ? day >= office->ends : day > office->ends;
}

bool office_is_held(const struct office *office, int32_t day)
{
    return day >= office->begins && !office_has_ended(office, day);
}

/* --- income ------------------------------------------------------------------------------- */

void income_write(struct mp_writer *writer, const struct income *income, enum tier tier)
{
    mp_write_map(writer, 2);
    if (tier == TIER_FEDERATION) {
        write_text(writer, "source", income->source);
        mp_write_key_uint(writer, "year", income->year);
    } else {
        mp_write_text(writer, "amount");
        mp_write_int(writer, income->amount);
        mp_write_key_text(writer, "currency", income->currency);
    }
}

static void read_money(struct slice value, struct income *income)
{
    struct mp_reader reader;
    struct slice currency;
    int64_t amount;

    mp_reader_init(&reader, mp_map_get(value, "amount"));
    amount = mp_read_int(&reader);
    if (reader.status != OK || amount > INCOME_AMOUNT_MAX || amount < -INCOME_AMOUNT_MAX ||
        !mp_map_get_text(value, "currency", &currency) || currency.size != 3)
        return;
    for (size_t i = 0; i < currency.size; i++)
        if (currency.data[i] < 'A' || currency.data[i] > 'Z')
            return;
    memcpy(income->currency, currency.data, currency.size);
    income->amount = amount;
}

bool income_read(const struct change *record, struct income *out_income)
{
    const struct slice value = record->value[TIER_FEDERATION];
    struct income income = { .currency = "" };

    if (!get_text(value, "source", SEAT_TEXT_MAX, &income.source) ||
        !mp_map_get_uint(value, "year", &income.year) || income.year < INCOME_YEAR_MIN ||
        income.year > INCOME_YEAR_MAX)
        return false;
    read_money(record->value[TIER_HQ], &income);
    memcpy(income.id, record->id, ID_SIZE);
    *out_income = income;
    return true;
}

/* --- rules -------------------------------------------------------------------------------- */

const char *rule_name(enum rule_kind kind)
{
    static const char *const names[RULE_KINDS] = { "days_missed_max", "grace_days",
                                                   "members_min", "offices" };

    return names[kind];
}

const struct rule *rule_at_age(const struct rules *rules, enum rule_kind kind, size_t age)
{
    if (!rules->rule[kind].set || age > rules->earlier_count[kind])
        return NULL;
    return age == 0 ? &rules->rule[kind] : &rules->earlier[kind][age - 1];
}

void rule_write(struct mp_writer *writer, const struct rules *rules, enum rule_kind kind)
{
    const uint64_t number = rules->rule[kind].number;

    if (kind != RULE_OFFICES) {
        mp_write_uint(writer, number);
        return;
    }
    mp_write_array(writer, (size_t)number);
    for (size_t i = 0; i < number; i++)
        mp_write_text(writer, rules->seats[i]);
}

void rule_read(struct mp_reader *reader, enum rule_kind kind, struct rules *rules)
{
    if (kind != RULE_OFFICES) {
        rules->rule[kind].number = mp_read_uint(reader, RULE_NUMBER_MAX);
        return;
    }
    memset(rules->seats, 0, sizeof rules->seats);
    rules->rule[kind].number = mp_read_array(reader, RULE_SEATS_MAX);
    for (size_t i = 0; i < rules->rule[kind].number; i++)
        mp_read_text(reader, rules->seats[i], sizeof rules->seats[i]);
}

/* Return the first day since which the rule has never been milder than it is today.  A node
 * that ignores the rule's history applies the current value from this day on. */
static int32_t never_milder_since(const struct rules *rules, enum rule_kind kind)
{
    const struct rule *rule = &rules->rule[kind];
    const struct rule *before;
    int32_t since = rule->since;

    for (size_t i = 0; kind == RULE_OFFICES && i < rule->number; i++)
        if (rules->seat_since[i] > since)
            since = rules->seat_since[i];
    for (size_t age = 1; (before = rule_at_age(rules, kind, age)) != NULL; age++) {
        if (kind == RULE_MEMBERS_MIN ? before->number < rule->number
                                     : before->number > rule->number)
            break;
        since = before->since;
    }
    return since;
}

static void write_history(struct mp_writer *writer, const struct rules *rules,
                          enum rule_kind kind)
{
    const bool seats = kind == RULE_OFFICES;
    const size_t count =
        seats ? (size_t)rules->rule[kind].number : 1 + rules->earlier_count[kind];
    char text[DATE_TEXT_SIZE];

    mp_write_text(writer, "history");
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++) {
        if (seats) {
            mp_write_text(writer, date_format(rules->seat_since[i], text));
        } else {
            const struct rule *value =
                i == 0 ? &rules->rule[kind] : &rules->earlier[kind][i - 1];

            mp_write_array(writer, 2);
            mp_write_text(writer, date_format(value->since, text));
            mp_write_uint(writer, value->number);
        }
    }
}

void rules_write(struct mp_writer *writer, const struct rules *rules)
{
    size_t count = 0;

    for (int kind = 0; kind < RULE_KINDS; kind++)
        count += rules->rule[kind].set;
    mp_write_map(writer, count);
    for (enum rule_kind kind = 0; kind < RULE_KINDS; kind++) {
        const int32_t since = never_milder_since(rules, kind);
        const bool changed =
            rules->earlier_count[kind] != 0 || since != rules->rule[kind].since;

        if (!rules->rule[kind].set)
            continue;
        mp_write_text(writer, rule_name(kind));
        mp_write_map(writer, 2u + changed);
        if (changed)
            write_history(writer, rules, kind);
        write_date(writer, "since", since);
        mp_write_text(writer, "wanted");
        rule_write(writer, rules, kind);
    }
}

static int32_t read_date(struct mp_reader *reader)
{
    int32_t date = 0;

    if (!date_parse(mp_read_str(reader, DATE_TEXT_SIZE), &date))
        mp_fail(reader, INVALID);
    return date;
}

/* Read the day from which each seat is required.  Without a valid list, it is the rule's
 * day. */
static void read_seat_history(struct slice history, struct rules *rules)
{
    struct rule *rule = &rules->rule[RULE_OFFICES];
    struct mp_reader reader;

    mp_reader_init(&reader, history);
    mp_read_array_exact(&reader, (size_t)rule->number);
    for (size_t i = 0; i < rule->number; i++)
        rules->seat_since[i] = read_date(&reader);
    for (size_t i = 0; i < rule->number; i++) {
        if (reader.status != OK)
            rules->seat_since[i] = rule->since;
        if (rules->seat_since[i] < rule->since)
            rule->since = rules->seat_since[i];
    }
}

/* Read a rule's values.  Ignore a list that is malformed or does not start with the current
 * value. */
static void read_history(struct slice history, enum rule_kind kind, struct rules *rules)
{
    struct rule values[1 + RULE_EARLIER_MAX];
    struct mp_reader reader;
    size_t count;

    mp_reader_init(&reader, history);
    count = mp_read_array(&reader, 1 + RULE_EARLIER_MAX);
    for (size_t i = 0; i < count; i++) {
        mp_read_array_exact(&reader, 2);
        values[i].set = true;
        values[i].since = read_date(&reader);
        values[i].number = mp_read_uint(&reader, RULE_NUMBER_MAX);
        if (i > 0 && values[i].since >= values[i - 1].since)
            mp_fail(&reader, INVALID);
    }
    if (count == 0 || reader.status != OK || values[0].number != rules->rule[kind].number)
        return;
    rules->rule[kind] = values[0];
    rules->earlier_count[kind] = count - 1;
    memcpy(rules->earlier[kind], values + 1, (count - 1) * sizeof *values);
}

void rules_read(struct slice value, struct rules *out_rules)
{
    memset(out_rules, 0, sizeof *out_rules);
    for (enum rule_kind kind = 0; kind < RULE_KINDS; kind++) {
        const struct slice map = mp_map_get(value, rule_name(kind));
        struct rule *rule = &out_rules->rule[kind];
        struct mp_reader reader;

        mp_reader_init(&reader, mp_map_get(map, "wanted"));
        rule_read(&reader, kind, out_rules);
        rule->set = reader.status == OK && date_parse(mp_map_text(map, "since"), &rule->since);
        if (rule->set && kind == RULE_OFFICES)
            read_seat_history(mp_map_get(map, "history"), out_rules);
        else if (rule->set)
            read_history(mp_map_get(map, "history"), kind, out_rules);
    }
}
