import type { FunctionComponent } from 'preact';
import { lazy } from '#console/page/parts/lazy.js';
import type { PictureProps } from '#console/page/labs/lab-view.js';
import type { Simulation, View } from './simulation.js';

/** The picture of a simulated group of processes. A lab loads only the cores of its own protocols. */
export const lazyRing = <Message, Shown extends View>(
  loadSimulation: () => Promise<{ readonly simulation: Simulation<Message, Shown> }>,
): FunctionComponent<PictureProps> =>
  lazy(async () => {
    const [{ simulation }, { Ring }] = await Promise.all([loadSimulation(), import('./ring.js')]);
    // The cast is safe, because `Ring` only passes a simulation the messages and views that this simulation produced.
    return ({ events }) => <Ring simulation={simulation as unknown as Simulation} events={events} />;
  });
