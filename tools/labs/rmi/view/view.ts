import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { RmiPicture } from './picture.js';

export const view: LabView = {
  icon: 'M6 14h14v20H6zM28 14h14v20H28zM20 20h8M28 28h-8',
  texts: labTexts(en, zh),
  Picture: RmiPicture,
};
