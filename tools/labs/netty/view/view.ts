import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { NettyPicture } from './picture.js';

export const view: LabView = {
  icon: 'M4 14h12M32 14h12M4 24h40M4 34h22M38 34h6',
  texts: labTexts(en, zh),
  Picture: NettyPicture,
};
