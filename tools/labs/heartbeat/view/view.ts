import { labTexts, type LabView } from '#console/page/labs/lab-view.js';
import { lazy } from '#console/page/parts/lazy.js';
import { en, zh } from '../texts.js';

export const view: LabView = {
  icon: 'M3 26h10l4-12l7 24l5-17l3 5h13',
  texts: labTexts(en, zh),
  Screen: lazy(async () => (await import('./heartbeat-simulation.js')).HeartbeatSimulation),
};
