import type { FunctionComponent } from 'preact';
import { lazy } from '../../parts/lazy.js';
import type { PictureProps } from '../lab-view.js';
import type { Simulation } from './simulation.js';

/** A lab loads only the cores of its own protocols. */
const newPicture = (
  loadSimulation: () => Promise<{ readonly simulation: Simulation }>,
): FunctionComponent<PictureProps> =>
  lazy(async () => {
    const [{ simulation }, { Ring }] = await Promise.all([loadSimulation(), import('./ring.js')]);
    return ({ events }) => <Ring simulation={simulation} events={events} />;
  });

export const PaxosPicture = newPicture(() => import('./paxos-simulation.js'));
export const RaftPicture = newPicture(() => import('./raft-simulation.js'));
export const CommitSimulation = newPicture(() => import('./commit-simulation.js'));
