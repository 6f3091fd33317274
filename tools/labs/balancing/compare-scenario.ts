/** The back ends of a comparison, and the event during its load. */
export interface CompareScenario {
  readonly backEnds: readonly BackEndSpec[];
  /** The share of requests that come from one client. */
  readonly hotClientShare?: number;
  readonly event?: 'kill-last' | 'restart-each';
}

export interface BackEndSpec {
  /** Maximum number of requests in progress. */
  readonly slots: number;
  /** Factor on the duration of each request. */
  readonly slowness: number;
  /** The configured weight; 100 is a full share. */
  readonly weight: number;
}

const ordinary: BackEndSpec = { slots: 4, slowness: 1, weight: 100 };
const four = [ordinary, ordinary, ordinary, ordinary];

export const compareScenarios = {
  even: {
    backEnds: four,
  },
  'one-slow': {
    backEnds: [ordinary, ordinary, ordinary, { ...ordinary, slowness: 3 }],
  },
  'one-dead': {
    backEnds: four,
    event: 'kill-last',
  },
  'uneven-weights': {
    backEnds: [
      { slots: 8, slowness: 1, weight: 200 },
      ordinary,
      ordinary,
      { slots: 2, slowness: 1, weight: 50 },
    ],
  },
  'hot-client': {
    backEnds: four,
    hotClientShare: 0.5,
  },
  'rolling-restart': {
    backEnds: four,
    event: 'restart-each',
  },
} as const satisfies Record<string, CompareScenario>;

export type CompareScenarioName = keyof typeof compareScenarios;
export const compareScenarioNames = Object.keys(compareScenarios) as CompareScenarioName[];

/** One of ten requests is long, as in most shops, so even equal back ends have different loads. */
export const shortWorkMs = 8;
export const longWorkMs = 60;
export const longWorkShare = 0.1;
/** Requests that wait in a back end; further ones are rejected with 503. */
export const maxWaiting = 32;
