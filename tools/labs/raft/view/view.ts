import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { lazyRing } from '../../shared/view/lazy-ring.js';
import { en, zh } from '../texts.js';

export const view: LabView = {
  icon: 'M8 12h32M8 24h32M8 36h20M18 8v8M30 20v8M24 32v8',
  texts: labTexts(en, zh),
  Picture: lazyRing(() => import('./raft-simulation.js')),
};
