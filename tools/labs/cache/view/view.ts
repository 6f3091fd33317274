import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { CachePicture } from './picture.js';

export const view: LabView = {
  icon: 'M24 6l14 5v12c0 9-6 15-14 19c-8-4-14-10-14-19V11z',
  texts: labTexts(en, zh),
  Picture: CachePicture,
};
