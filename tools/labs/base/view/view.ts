import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { BasePicture } from './picture.js';

export const view: LabView = {
  icon: 'M9 36a18 18 0 1 1 30 0M24 28l8-11',
  texts: labTexts(en, zh),
  Picture: BasePicture,
};
