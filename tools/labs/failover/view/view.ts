import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { FailoverPicture } from './picture.js';

export const view: LabView = {
  icon: 'M4 38h40M8 38V22M15 38V16M34 38V18M41 38V24',
  texts: labTexts(en, zh),
  Picture: FailoverPicture,
};
