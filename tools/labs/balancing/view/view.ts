import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { StrategiesLink } from '#console/page/parts/strategies-link.js';
import { en, zh } from '../texts.js';
import { BalancingPicture } from './picture.js';

export const view: LabView = {
  icon: 'M5 24h9l18-14h8M14 24h26M14 24l18 14h8',
  texts: labTexts(en, zh),
  Picture: BalancingPicture,
  Link: StrategiesLink,
};
