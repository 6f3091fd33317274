import { wordsOfReport } from '#rendering/report-words.js';
import { translations } from '../shell/language.js';

/** The wording of a report's warnings and plots, in the language of the page. */
export const reportWords = translations(wordsOfReport.en, wordsOfReport.zh);
