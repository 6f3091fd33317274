import type { FunctionComponent } from 'preact';
import type { z } from 'zod';
import type { RunEvent } from '#contract/console/runs.js';
import type { LabEvent } from '#labs/shared/lab.js';
import type { AnyLabTexts, LabTexts } from '#labs/shared/texts/lab-texts.js';
import { translations } from '../shell/language.js';

export interface PictureProps {
  readonly events: readonly RunEvent[];
}

/** The texts of a lab, and the picture that explains its events. A lab without a view has a general one. */
export interface LabView {
  readonly texts: () => AnyLabTexts;
  /** Lines in a square of 48 units. */
  readonly icon: string;
  /** Without a picture, a table shows the figures of the events. */
  readonly Picture?: FunctionComponent<PictureProps>;
  /** A link to a related screen, beside the button that starts the lab. */
  readonly Link?: FunctionComponent;
  /** Replaces the whole page of a lab that runs in the browser. */
  readonly Screen?: FunctionComponent;
}

/** Returns a function that gives the texts in the language of the page. */
export function labTexts<Params extends z.ZodObject, Event extends LabEvent>(
  en: LabTexts<Params, Event>,
  zh: LabTexts<Params, Event>,
): () => AnyLabTexts {
  return translations(en, zh) as unknown as () => AnyLabTexts;
}

export type Timed<Event extends LabEvent> = Event & { readonly atMs: number };

/** The console passes the events of a lab on as they are. */
export function eventsOf<Event extends LabEvent>({ events }: PictureProps): ReadonlyArray<Timed<Event>> {
  return events as unknown as ReadonlyArray<Timed<Event>>;
}
