import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { lazyRing } from '../../shared/view/lazy-ring.js';
import { en, zh } from '../texts.js';

export const view: LabView = {
  icon: 'M24 5v9M24 34v9M5 24h9M34 24h9M16 24a8 8 0 1 0 16 0a8 8 0 1 0-16 0',
  texts: labTexts(en, zh),
  Picture: lazyRing(() => import('./paxos-simulation.js')),
};
