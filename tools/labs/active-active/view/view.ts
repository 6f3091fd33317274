import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';

export const view: LabView = {
  icon: 'M5 24a7 7 0 1 0 14 0a7 7 0 1 0-14 0M29 24a7 7 0 1 0 14 0a7 7 0 1 0-14 0M17 18h14M31 30H17',
  texts: labTexts(en, zh),
};
