import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { ConsistencyPicture } from './picture.js';

export const view: LabView = {
  icon: 'M24 8a16 16 0 1 0 0 32a16 16 0 1 0 0-32M24 15v10l7 4',
  texts: labTexts(en, zh),
  Picture: ConsistencyPicture,
};
