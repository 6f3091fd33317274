import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { CapPicture } from './picture.js';

export const view: LabView = {
  icon: 'M4 24a8 8 0 1 0 16 0a8 8 0 1 0-16 0M28 24a8 8 0 1 0 16 0a8 8 0 1 0-16 0M27 7l-6 34',
  texts: labTexts(en, zh),
  Picture: CapPicture,
};
