import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';

export const view: LabView = {
  icon: 'M10 8h28v9H10zM10 20h28v9H10zM10 32h28v9H10zM15 12h.1M15 24h.1M15 36h.1',
  texts: labTexts(en, zh),
};
