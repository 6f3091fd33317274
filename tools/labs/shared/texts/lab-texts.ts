import type { z } from 'zod';
import type { LabEvent, Unfinished } from '../lab.js';
import type { InvariantsVerdict } from '#hosts/observe/invariants.js';
import { translations } from '#console/page/shell/language.js';

type OfKind<Event extends LabEvent, Kind extends LabEvent['kind']> = Extract<Event, { readonly kind: Kind }>;

/**
 * The texts of a lab in one language. The types come from the lab itself, so that a new parameter, choice, step or
 * verdict without a text does not compile.
 */
export interface LabTexts<Params extends z.ZodObject, Event extends LabEvent> {
  /** The word that people look for, such as CAP. */
  readonly topic: string;
  readonly question: string;
  readonly explanation: string;
  readonly params: { readonly [Name in keyof z.output<Params>]-?: string };
  /** Choices whose names need an explanation. */
  readonly choices?: {
    readonly [Name in keyof z.output<Params>]?: Readonly<
      Record<Extract<z.output<Params>[Name], string>, string>
    >;
  };
  /** Also shown before the step begins, when its details are unknown. */
  readonly steps: {
    readonly [Code in OfKind<Event, 'step'>['code']]: (
      details: Partial<Extract<Event, { readonly kind: 'step'; readonly code: Code }>>,
    ) => string;
  };
  readonly verdicts: {
    readonly [Code in Exclude<OfKind<Event, 'verdict'>, InvariantsVerdict | Unfinished>['code']]: (
      verdict: Extract<Event, { readonly kind: 'verdict'; readonly code: Code }>,
    ) => string;
  };
}

/** The texts of any lab. */
export interface AnyLabTexts {
  readonly topic: string;
  readonly question: string;
  readonly explanation: string;
  readonly params: Readonly<Record<string, string>>;
  readonly choices?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly steps: Readonly<Record<string, (details: object) => string>>;
  readonly verdicts: Readonly<Record<string, (verdict: object) => string>>;
}

export function labTexts<Params extends z.ZodObject, Event extends LabEvent>(
  en: LabTexts<Params, Event>,
  zh: LabTexts<Params, Event>,
): () => AnyLabTexts {
  return translations(en, zh) as unknown as () => AnyLabTexts;
}

/** 1,234 */
export function whole(value: number | undefined): string {
  return value === undefined ? '…' : Math.round(value).toLocaleString('en-US');
}
