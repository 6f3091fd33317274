import type { FunctionComponent } from 'preact';
import type { RunEvent } from '#contract/console/runs.js';
import type { LabEvent } from '#labs/shared/lab.js';
import type { AnyLabTexts } from '#labs/shared/texts/lab-texts.js';

export interface PictureProps {
  readonly events: readonly RunEvent[];
}

/** The texts of a lab, and the picture that explains its events. A lab without a view has a general one. */
export interface LabView {
  readonly texts: () => AnyLabTexts;
  /** Lines in a square of 48 units. */
  readonly icon: string;
  readonly Picture: FunctionComponent<PictureProps>;
}

export type Timed<Event extends LabEvent> = Event & { readonly atMs: number };

/** The console passes the events of a lab on as they are. */
export function eventsOf<Event extends LabEvent>({ events }: PictureProps): ReadonlyArray<Timed<Event>> {
  return events as unknown as ReadonlyArray<Timed<Event>>;
}
