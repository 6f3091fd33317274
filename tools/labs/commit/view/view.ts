import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';
import { CommitPicture } from './picture.js';

export const view: LabView = {
  icon: 'M13 22h22v18H13zM17 22v-6a7 7 0 0 1 14 0v6M24 29v5',
  texts: labTexts(en, zh),
  Picture: CommitPicture,
};
