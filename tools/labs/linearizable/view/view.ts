import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';

export const view: LabView = {
  icon: 'M8 16h32M8 32h32M14 16v16M24 16v16M34 16v16',
  texts: labTexts(en, zh),
};
