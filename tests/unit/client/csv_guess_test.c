/* SPDX-License-Identifier: MPL-2.0 */
/* csv_guess_test.c - lists of ten made-up people in many languages and code pages: each must be
 * read right, and what is not certain must be asked for. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "bytes_source.h"
#include "client/csv/encoding.h"
#include "client/csv/guess.h"
#include "proto/base/text_add.h"

static void guess(struct slice bytes, struct csv_guess *out_guess)
{
    const struct csv_source source = { read_bytes, &bytes };

    assert_int_equal(csv_guess(&source, NULL, NULL, out_guess), OK);
}

/* The text in another encoding; heap of the caller. */
static char *encoded(const char *name, const char *text, size_t *out_size)
{
    struct csv_encoding encoding;
    char *bytes = NULL;
    FILE *stream = open_memstream(&bytes, out_size);

    assert_int_equal(csv_encoding_open(name, false, &encoding), OK);
    csv_encoding_write(stream, &encoding, slice_of_text(text));
    csv_encoding_close(&encoding);
    assert_int_equal(fclose(stream), 0);
    return bytes;
}

static const struct {
    const char *pages;
    const char *names;
} lists[] = {
    { "Windows-1252 IBM850 IBM437 Macintosh",
      "Zoé Durand|Luc Lefèvre|Anaïs Côté|Marie Roy|François Petit|Éric Légaré|Noël Dupré|Nora "
      "Benoît|Chloé Martin|Thérèse Gérard|Paul Garçon|Jérôme Bernard|Léa Faure|Gaël Moreau" },
    { "Windows-1252 IBM850 Macintosh",
      "José García|María Muñoz|Íñigo Pérez|Ana Ruiz|Begoña Núñez|Raúl Castro|Óscar Ibáñez|Luis "
      "Peña|Lucía Gómez|Ángel López|Jesús Martínez|Pedro Sánchez" },
    { "Windows-1252 IBM850 Macintosh", "João Simões|Antônio Araújo|Inês Magalhães|Ana "
                                       "Souza|Luís Conceição|Estêvão Leitão|Márcia "
                                       "Silva|Tomás Gonçalves|Vítor Falcão|Lúcia Brandão" },
    { "Windows-1252 IBM850 IBM437 Macintosh",
      "Jörg Müller|Käthe Weiß|Anna Schmidt|Günter Groß|Björn Schäfer|Klaus Vogt|Jürgen "
      "Köhler|Bärbel Krüger|Götz Böhm|Peter Löwe" },
    { "Windows-1252 IBM850 Macintosh",
      "Åsa Öberg|Björn Åkesson|Lars Svensson|Märta Sjöberg|Göran Ström|Anna Hägg|Håkan "
      "Nyström|Pär Lindström|Östen Bäckström" },
    { "Windows-1252 IBM850 Macintosh",
      "Søren Kjær|Jørgen Nygård|Anna Nielsen|Bjørn Østergaard|Åse Møller|Børge Ødegård|Lærke "
      "Højgaard|Kåre Sørensen|Jens Åberg" },
    { "Windows-1250 IBM852 ISO-8859-2",
      "Łucja Wiśniewska|Michał Nowak|Jan Wójcik|Małgorzata Zielińska|Paweł Woźniak|Anna "
      "Mazur|Bożena Dąbrowska|Stanisław Kozłowski|Grażyna Kamińska" },
    { "Windows-1250 IBM852 Mac-CentralEurope",
      "Jiří Dvořák|Tomáš Novák|Anežka Černá|Petr Kučera|Zdeněk Veselý|Jana Růžičková|Věra "
      "Němcová|Ondřej Svoboda|Štěpán Procházka|Lukáš Beneš" },
    { "Windows-1250 IBM852",
      "László Szabó|Zsófia Tóth|Gábor Kovács|Ágnes Erdős|Péter Nagy|Győző Szűcs|Erzsébet "
      "Horváth|György Vörös|Jenő Fehér|Dezső Kőszegi" },
    { "Windows-1250 IBM852",
      "Željko Kovačević|Ivan Horvat|Šime Babić|Anđela Marić|Marija Božić|Đuro Perišić|Tomislav "
      "Šarić|Domagoj Jurić|Ana Matić" },
    { "Windows-1254 IBM857",
      "Ayşe Yılmaz|Çağlar Öztürk|Ahmet Kaya|Gökhan Şahin|İbrahim Çelik|Işıl Doğan|Uğur "
      "Aydın|Özlem Güneş|Mehmet Demir|Şükrü Yıldız" },
    { "Windows-1251 IBM866 KOI8-U Mac-Cyrillic",
      "Иван Петров|Анна Иванова|Сергей Смирнов|Ольга Кузнецова|Мария Соколова|Дмитрий "
      "Щукин|Наталья Орлова|Юрий Волков" },
    { "Windows-1253 CP737 ISO-8859-7", "Γιώργος Παπαδόπουλος|Μαρία Γεωργίου|Ελένη "
                                       "Νικολάου|Νίκος Δημητρίου|Άννα Οικονόμου|Κώστας "
                                       "Ιωάννου" },
    { "Windows-1256",
      "محمد الحسن|فاطمة المصري|أحمد التونسي|عائشة العلوي|علي بنعلي|خديجة يوسف" },
    { "Windows-1256",
      "Aïcha Benoît|Zoé Lefèvre|Mohamed Bensaïd|Hélène Petit|François Méziane" },
    { "Windows-1255", "דוד כהן|שרה לוי|משה מזרחי|רחל פרץ|יוסף ביטון|מרים אברהם" },
    { "Windows-874", "สมศักดิ์ แสงทอง|สุดา บุญมา|ประเสริฐ ศรีสุข|นภา วงศ์ใหญ่|อนันต์ พรหมมา" },
    { "Windows-1258",
      "Nguyê\u0303n Văn An|Trâ\u0300n Thi\u0323 Hương|Lê Đư\u0301c|Pha\u0323m Hà" },
    { "Shift_JIS EUC-JP", "中村 翔太|小林 さくら|加藤 大輔|吉田 陽子|松本 誠|ポール 井上" },
    { "EUC-KR", "김서준|이하은|박도윤|정지우|한예린|오세훈" },
    { "GB18030", "王建国|李秀英|张晓明|刘芳|陈志强|欧阳雪" },
    { "Big5", "陳志明|林淑芬|許功蓋|張雅婷|黃俊傑|吳美玲" },
    /* a chapter with members of many countries */
    { "Windows-1252",
      "Zoé Nîmes|Luc Liège|Ana León|Jürgen Groß|Márta Köln|Søren Roy|Inês Díaz|Zoé Durand|Luc "
      "Lefèvre|Ana Muñoz" },
    { "Windows-1257", "Eglė Petrauskienė|Žilvinas Žukauskas|Rūta Šimkutė|Jonas Kazlauskas" },
};

static unsigned random_state = 1;

static unsigned random_below(unsigned end)
{
    random_state = random_state * 1103515245u + 12345u;
    return (random_state >> 16) % end;
}

/* Ten people out of a list, drawn at random. */
static void draw(const char *names, char out[4096])
{
    const char *all[16] = { names };
    size_t count = 1;

    for (const char *at = strchr(names, '|'); at != NULL; at = strchr(at + 1, '|'))
        all[count++] = at + 1;
    (void)snprintf(out, 4096, "name;email\n");
    for (int row = 0; row < 10; row++) {
        const char *name = all[random_below((unsigned)count)];

        text_add(out, 4096, "%.*s;m%d@example.org\n", (int)strcspn(name, "|"), name, row);
    }
}

/* Reads the bytes in the encoding that was found. */
static bool reads_as(struct slice bytes, const char *name, const char *text)
{
    size_t size;
    char *again = encoded(name, text, &size);
    const bool same = slice_equal(bytes, slice_of(again, size));

    free(again);
    return same;
}

static void test_lists_of_ten(void **state)
{
    char text[4096];
    unsigned asked = 0;
    unsigned count = 0;

    (void)state;
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++)
        for (const char *page = lists[i].pages; *page != '\0'; page += strspn(page, " ")) {
            char name[32];

            (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(page, " "), page);
            page += strlen(name);
            for (int round = 0; round < 5; round++) {
                struct csv_guess found;
                size_t size;
                char *bytes;

                draw(lists[i].names, text);
                bytes = encoded(name, text, &size);
                guess(slice_of(bytes, size), &found);
                count++;
                asked += !found.certain;
                if (found.certain &&
                    !reads_as(slice_of(bytes, size), found.readings[0].encoding, text))
                    fail_msg("%s: \"%s\" in %s", name, found.readings[0].example,
                             found.readings[0].encoding);
                free(bytes);
            }
        }
    if (asked * 50 > count)
        fail_msg("%u of %u lists were not certain", asked, count);
}

#define BYTES(text) slice_of(text, sizeof(text) - 1)

/* One name that two languages would spell: both are offered, with the cell that differs. */
static void test_what_is_close_is_asked(void **state)
{
    struct csv_guess found;

    (void)state;
    guess(BYTES("name,city\nZo\xe9,Gy\xf5r\n"), &found);
    assert_false(found.certain);
    assert_true(found.count >= 2);
    for (size_t i = 0; i < found.count; i++) {
        if (strcmp(found.readings[i].encoding, "Windows-1250") == 0)
            assert_string_equal(found.readings[i].example, "Győr");
        if (strcmp(found.readings[i].encoding, "Windows-1252") == 0)
            assert_string_equal(found.readings[i].example, "Gyõr");
    }
}

/* The cell that tells the code pages apart may stand far behind those that do not, and across
 * the border of two blocks. */
static void test_long_files(void **state)
{
    enum { SIZE = 100000 };
    static const char polish[] = "\na\xb3gorzata;\xa3\xf3"
                                 "d\x9f\nM";
    char *data = malloc(SIZE);
    struct csv_guess found;

    (void)state;
    assert_non_null(data);
    for (size_t place = 16 * 1024 - 64; place < 16 * 1024 + 64; place++) {
        for (size_t i = 0; i < SIZE; i++)
            data[i] = "Zo\xe9 Roy;x\n"[i % 10];
        memcpy(data + place, polish, sizeof polish - 1);
        guess(slice_of(data, SIZE), &found);
        assert_true(found.certain);
        assert_string_equal(found.readings[0].encoding, "Windows-1250");
    }
    free(data);
}

static void test_signs_are_not_letters(void **state)
{
    static const char *const texts[] = { "Al,\xa3"
                                         "20\nBo,\xa3"
                                         "30\n",
                                         "Al O\222Brien\n",
                                         "Al,\x97\x97\x97\x97\x97\x97\x97\x97\x97\n" };
    struct csv_guess found;

    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        guess(slice_of_text(texts[i]), &found);
        assert_true(found.certain);
        assert_string_equal(found.readings[0].encoding, "Windows-1252");
    }
}

static void test_an_unknown_encoding_is_asked(void **state)
{
    struct csv_guess found;
    size_t size;
    char *bytes = encoded("ARMSCII-8", "Արամ Պետրոսյան\nԱնի Հակոբյան\n", &size);

    (void)state;
    guess(slice_of(bytes, size), &found);
    assert_false(found.certain);
    free(bytes);
}

static enum csv_name is_surname(const void *context, struct slice cell)
{
    (void)context;
    return slice_equal(cell, slice_of_text("Pavardė")) ? CSV_KEY_NAME : CSV_UNKNOWN;
}

static void test_a_known_column_name_decides(void **state)
{
    struct slice bytes = BYTES("Pavard\xeb\nKalv\xebnas\n");
    const struct csv_source source = { read_bytes, &bytes };
    struct csv_guess found;

    (void)state;
    guess(bytes, &found);
    assert_string_equal(found.readings[0].encoding, "Windows-1252");
    assert_int_equal(csv_guess(&source, is_surname, NULL, &found), OK);
    assert_true(found.certain);
    assert_string_equal(found.readings[0].encoding, "Windows-1257");
    /* Below an address, the word is no column name. */
    bytes = BYTES("a@example.org\nPavard\xeb\nKalv\xebnas\n");
    assert_int_equal(csv_guess(&source, is_surname, NULL, &found), OK);
    assert_string_equal(found.readings[0].encoding, "Windows-1252");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lists_of_ten),
        cmocka_unit_test(test_what_is_close_is_asked),
        cmocka_unit_test(test_long_files),
        cmocka_unit_test(test_signs_are_not_letters),
        cmocka_unit_test(test_an_unknown_encoding_is_asked),
        cmocka_unit_test(test_a_known_column_name_decides),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
