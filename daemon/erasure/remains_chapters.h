/* SPDX-License-Identifier: MPL-2.0 */
/* remains_chapters.h - Find the other chapters that may still hold an erased person.
 *
 * remains.c calls these functions, which follow the person's transfers in both directions. */
#ifndef CHAPTERD_ERASURE_REMAINS_CHAPTERS_H
#define CHAPTERD_ERASURE_REMAINS_CHAPTERS_H

#include "daemon/erasure/remains_search.h"

enum status remains_find_later_chapter(const struct remains_search *search) MUST_CHECK;
enum status remains_find_receiver(const struct remains_search *search) MUST_CHECK;
enum status remains_find_former_chapters(const struct remains_search *search) MUST_CHECK;
/* Report the former chapters of the records that were merged into the person's. */
enum status remains_find_merged_chapters(const struct remains_search *search) MUST_CHECK;
/* Report the records that were linked to the person's: HQ's, or at HQ the chapters'. */
enum status remains_find_linked(const struct remains_search *search) MUST_CHECK;

#endif
