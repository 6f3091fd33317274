import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { RollingRestartPicture } from './picture.js';

export const view: LabView = {
  icon: 'M38 24a14 14 0 1 1-5-11M34 5v9h-9',
  texts: labTexts(en, zh),
  Picture: RollingRestartPicture,
};
