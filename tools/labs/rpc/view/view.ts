import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { RpcPicture } from './picture.js';

export const view: LabView = {
  icon: 'M6 16h32M31 9l7 7l-7 7M42 33H10M17 26l-7 7l7 7',
  texts: labTexts(en, zh),
  Picture: RpcPicture,
};
