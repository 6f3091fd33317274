import { Failure } from '#client/failure.js';

/** Why no shop can run with some values, and the fix. The console shows it in the language of its page. */
export interface Complaint {
  readonly en: string;
  readonly zh: string;
}

/** Values that contradict each other. */
export class ContradictoryValues extends Failure {
  constructor(
    message: string,
    readonly complaints: readonly Complaint[],
  ) {
    super(message);
  }
}
