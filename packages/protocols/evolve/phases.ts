/**
 * `live`: requests wait for a moment, and none is lost. `stop-and-copy`: the shop is closed meanwhile. `unfenced`: the
 * old side still accepts writes after the copy has ended, so orders are lost. It exists for experiments.
 */
export const evolveMethods = ['live', 'stop-and-copy', 'unfenced'] as const;
export type EvolveMethod = (typeof evolveMethods)[number];

/**
 * docs/how-it-works/evolve.md describes each phase. `switch` records in evolve.json that the new stage has the current data.
 * After that write, the step cannot be undone.
 */
export const evolvePhases = [
  'prepare',
  'stop',
  'start',
  'copy',
  'compare',
  'pause',
  'fence',
  'switch',
  'open',
  'clean-up',
] as const;
export type EvolvePhase = (typeof evolvePhases)[number];

/** `evolve.switch.fenced` lies within the switch: the sources are read-only, and the record is not written yet. */
export type EvolveFailpoint = `evolve.${EvolvePhase}.${'before' | 'after'}` | 'evolve.switch.fenced';

export const evolveFailpoints: readonly EvolveFailpoint[] = [
  ...evolvePhases.flatMap((phase) => [`evolve.${phase}.before`, `evolve.${phase}.after`] as const),
  'evolve.switch.fenced',
];

const skippedBy: Record<EvolveMethod, readonly EvolvePhase[]> = {
  live: ['stop'],
  'stop-and-copy': ['pause'],
  unfenced: ['stop', 'compare', 'pause', 'fence'],
};

const onlyWithData: readonly EvolvePhase[] = ['copy', 'compare', 'fence'];

/** The phases of one step from a stage to the next, in their order. */
export function phasesOf(method: EvolveMethod, movesData: boolean): EvolvePhase[] {
  return evolvePhases.filter(
    (phase) => !skippedBy[method].includes(phase) && (movesData || !onlyWithData.includes(phase)),
  );
}
