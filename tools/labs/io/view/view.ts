import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { IoPicture } from './picture.js';

export const view: LabView = {
  icon: 'M8 10h.1M19 10h.1M30 10h.1M41 10h.1M8 16l16 18M19 16l5 18M30 16l-6 18M41 16L24 34M14 38h20',
  texts: labTexts(en, zh),
  Picture: IoPicture,
};
