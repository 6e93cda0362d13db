/* SPDX-License-Identifier: MPL-2.0 */
/* letters.c - List the non-ASCII letters of each language, most frequent first.
 *
 * The nth letter is assumed to be 1/n as frequent as the first (Zipf's law).  Lists of names
 * have too little text for more precise figures. */
#include "client/csv/letters.h"

#include <math.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#include "chapterd/status.h"

#define FOREIGN 0.003       /* a letter of the same script that the language does not have */
#define OTHER_SCRIPT 0.0001 /* a letter of another script */

/* Languages that use the same letters share a row. */
static const struct {
    char script;
    const char *letters;
} languages[] = {
    { 'L', "éèçëïôêâîûàœüö" },    /* French */
    { 'L', "íáóéñúüç" },          /* Spanish, Galician */
    { 'L', "ãçáéíóâêõúôà" },      /* Portuguese */
    { 'L', "üöäßé" },             /* German */
    { 'L', "àèìòùé" },            /* Italian */
    { 'L', "öäåéü" },             /* Swedish, Finnish */
    { 'L', "øåæéöä" },            /* Danish, Norwegian */
    { 'L', "ëéïèöü" },            /* Dutch */
    { 'L', "íóáðúéöýþæ" },        /* Icelandic, Faroese */
    { 'L', "àèíéòóçúïü" },        /* Catalan */
    { 'L', "áéíóú" },             /* Irish */
    { 'L', "łńśóąężćź" },         /* Polish */
    { 'L', "áíéřžšýčěůúňďťóö" },  /* Czech */
    { 'L', "áčíýžšúľéťôňďóäĺŕ" }, /* Slovak */
    { 'L', "áéóöőíüúű" },         /* Hungarian */
    { 'L', "ćčžšđ" },             /* Croatian, Bosnian, Serbian, Slovene */
    { 'L', "ăâșțîşţ" },           /* Romanian */
    { 'L', "ëç" },                /* Albanian */
    { 'L', "ėžšūčįųęą" },         /* Lithuanian */
    { 'L', "āīņēšļūžģķč" },       /* Latvian */
    { 'L', "äõöüšž" },            /* Estonian */
    { 'L', "üışğöçİâ" },          /* Turkish */
    { 'L', "əıüöğşç" },           /* Azerbaijani */
    { 'L', "\u0323\u0301\u0300\u0303\u0309àêôươâăđáíùúóé" },        /* Vietnamese */
    { 'C', "аоинервлктсмдугбпяйьзхыцчшжюфщэёъ" },                   /* Russian */
    { 'C', "оаинеркврлтсіудмгпбйкьчяшзхюжїцєщґф" },                 /* Ukrainian */
    { 'C', "аоиевнртслдкпмгубзчхяйцшжъщюьф" },                      /* Bulgarian */
    { 'C', "аоиерњнвћтсјмлкдупгбзшчжљцхфђџќѓѕ" },                   /* Serbian, Macedonian */
    { 'C', "аоіеркнвічлутсдмпягцубйзьшюыўхжэёф" },                  /* Belarusian */
    { 'G', "αοιςτρνπλσκυμεάίόγδήέθβηχωύφξζψώϊϋΐΰ" },                /* Greek */
    { 'H', "יוהלראמנבשתדכעחקפגזטסצםןךףץ" },                         /* Hebrew */
    { 'A', "اليمنرةدبعسحفكشقتهوجخصزغطضذثظأإىئءؤآ" },                /* Arabic */
    { 'A', "ایرنمدهسبلتوشکعحزفپگخقجصغچطژضذثظئ" },                   /* Persian, Urdu */
    { 'T', "ารนัิว์สมกงยทเลชดพีอุตศ่ปบจ้คแะธณหภญโขษูไใ็ถำืฐึผฒซฤฉฎฏฑฬฟฝฆฮ๊๋ฌ" }, /* Thai */
};
const size_t letters_language_count = COUNT_OF(languages);
_Static_assert(COUNT_OF(languages) <= LETTERS_LANGUAGES_MAX, "languages");

static char script_of(ucs4_t character)
{
    if (character < 0x250 || (character >= 0x1e00 && character < 0x1f00))
        return 'L';
    if (character >= 0x370 && character < 0x400)
        return 'G';
    if (character >= 0x400 && character < 0x530)
        return 'C';
    if (character >= 0x590 && character < 0x600)
        return 'H';
    if (character >= 0xe00 && character < 0xe80)
        return 'T';
    return character >= 0x600 && character < 0x700 ? 'A' : '?';
}

/* Check for a vowel.  The five listed first are not a, e, i, o, u or y with an accent. */
static bool is_vowel(ucs4_t lower)
{
    ucs4_t parts[UC_DECOMPOSITION_MAX_LENGTH];
    int tag;

    if (lower == 0xe6 || lower == 0xf8 || lower == 0x153 || lower == 0x131 || lower == 0x259)
        return true;
    if (lower > 0x7f && uc_decomposition(lower, &tag, parts) > 0)
        lower = parts[0];
    return lower == 'a' || lower == 'e' || lower == 'i' || lower == 'o' || lower == 'u' ||
           lower == 'y';
}

struct glyph glyph_of(ucs4_t character)
{
    static const uint8_t typed[] = " °ªº«»·’‘“”„–—…€£´";
    static const uint8_t tones[] = "\u0300\u0301\u0303\u0309\u0323";
    struct glyph glyph = { .kind = GLYPH_OTHER, .lower = character };

    if (character == 0xfffd || character < 0x20 || (character >= 0x7f && character < 0xa0))
        glyph.kind = GLYPH_NONE;
    else if (u8_strchr(typed, character) != NULL)
        glyph.kind = GLYPH_MARK;
    else if (u8_strchr(tones, character) != NULL)
        glyph.kind = GLYPH_TONE;
    else if (uc_is_alpha(character)) {
        glyph.kind = GLYPH_LETTER;
        glyph.lower = uc_tolower(character);
        glyph.script = script_of(character);
        glyph.is_upper = glyph.lower != character;
        glyph.is_vowel = glyph.script == 'L' && is_vowel(glyph.lower);
    }
    return glyph;
}

double letters_weight(size_t language, ucs4_t lower, char script)
{
    const uint8_t *at = (const uint8_t *)languages[language].letters;
    ucs4_t letter;
    double sum = 0;
    double own = 0;

    if (script != languages[language].script)
        return log(OTHER_SCRIPT);
    for (int rank = 1; (at = u8_next(&letter, at)) != NULL; rank++) {
        sum += 1.0 / rank;
        if (letter == lower)
            own = 1.0 / rank;
    }
    return log(own > 0 ? own / sum : FOREIGN);
}
