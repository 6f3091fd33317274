/** Races in virtual time, on made-up servers. */
import { isMainThread, parentPort, workerData } from 'node:worker_threads';
import { uniform } from '#load/schedule/request-mix.js';
import { toBlock, type Block } from './figures.js';
import { defaultBudgetMs, race, type Race } from './race.js';

export interface SimulatedRequest {
  /** The index of the candidate. 0 is the baseline. */
  readonly candidate: number;
  readonly atMs: number;
  /** The number of the request in its block. */
  readonly number: number;
  /** A random number that all requests of the block share. */
  readonly luck: number;
}

/** Returns the latency of a request, or undefined for an error. */
export type World = (request: SimulatedRequest) => number | undefined;
/** `random` is uniform from 0 to 1. */
export type NewWorld = (random: () => number) => World;

const probesMs = 15_000;
/** The start of nginx and the warm-up. */
const leadMs = 250;

export async function simulateRace(
  newWorld: NewWorld,
  seed: number,
  { candidates = 4, rate = 30 } = {},
): Promise<Race<Block> & { readonly tookMs: number }> {
  let draws = 0;
  const random = (): number => uniform(seed, draws++, 9);
  const world = newWorld(random);
  const names = Array.from({ length: candidates }, (_, index) => String(index));
  let nowMs = probesMs;
  const measure = async (name: string, { seconds }: { seconds: number }): Promise<Block> => {
    const [requests, luck, beganMs] = [Math.ceil(seconds * rate), random(), nowMs + leadMs];
    const latenciesMs: number[] = [];
    for (let number = 0; number < requests; number++) {
      const atMs = beganMs + (1_000 * number) / rate;
      const latencyMs = world({ candidate: Number(name), atMs, number, luck });
      if (latencyMs !== undefined) latenciesMs.push(latencyMs);
      // The next block waits for the last response.
      nowMs = Math.max(nowMs, atMs + (latencyMs ?? 0));
    }
    return toBlock(latenciesMs, requests, requests - latenciesMs.length);
  };
  const track = { names: () => names, measure, elapsedMs: () => nowMs };
  const result = await race(track, { by: 'errors', seed, budgetMs: defaultBudgetMs, firstSeconds: 1 });
  return { ...result, tookMs: nowMs };
}

const steady = (random: () => number): number => 20 * (0.5 + random());

/** Three servers, each of which stalls for 800 ms every 12 s. A candidate that avoids a stall loses one request to it. */
function stalls(avoids: (candidate: number) => boolean): NewWorld {
  return (random) => {
    const phaseMs = 4_000 * random();
    let caught = -1;
    return ({ candidate, atMs, number }) => {
      const [stall, leftMs] = [Math.floor((atMs + phaseMs) / 4_000), 800 - ((atMs + phaseMs) % 4_000)];
      if (leftMs <= 0 || number % 3 !== 0 || (avoids(candidate) && caught === stall)) return steady(random);
      caught = stall;
      return steady(random) + leftMs;
    };
  };
}

/** One of three servers fails for 1.5 s of every 10 s. */
function bursts(retries: (candidate: number) => boolean): NewWorld {
  return (random) => {
    const phaseMs = 10_000 * random();
    return ({ candidate, atMs, number }) =>
      (atMs + phaseMs) % 10_000 < 1_500 && number % 3 === 0 && !retries(candidate)
        ? undefined
        : steady(random);
  };
}

/** Worlds in which all candidates are the same. */
export const equalWorlds = {
  'steady servers': (random) => () => steady(random),
  'a busy machine': (random) => (request) => steady(random) * (1 + 2 * request.luck),
  'rare slow blocks': (random) => (request) => steady(random) / Math.sqrt(1 - request.luck),
  'servers that warm up': (random) => (request) => steady(random) * (1 + 60_000 / request.atMs),
  'one slow path in nine': (random) => () => (random() < 1 / 9 ? 250 : 5) * (0.9 + 0.2 * random()),
  'errors in every block': (random) => (request) =>
    random() < 0.2 * request.luck ? undefined : steady(random),
  stalls: stalls(() => false),
  'bursts of errors': bursts(() => false),
} satisfies Record<string, NewWorld>;

/** Worlds in which candidate 1 is better than the baseline. Under stalls, all later candidates are better too. */
export const unequalWorlds = {
  'a slow server': (random) => (request) => steady(random) * (request.candidate === 1 ? 1 : 2),
  'a slow server on a busy machine': (random) => (request) =>
    steady(random) * (request.candidate === 1 ? 1 : 2) * (1 + 2 * request.luck),
  'a baseline that sometimes collapses': (random) => (request) =>
    steady(random) * (request.candidate === 1 ? 1 : request.luck < 0.15 ? 40 : 3),
  stalls: stalls((candidate) => candidate > 0),
  'bursts of errors': bursts((candidate) => candidate === 1),
} satisfies Record<string, NewWorld>;

interface Series {
  /** `equal` or `unequal`, and the name of a world. */
  readonly world: readonly [kind: string, name: string];
  readonly runs: number;
  readonly rate?: number;
}

// As a worker, this module runs a series of seeds. Jest's sandbox would make the arithmetic ten times as slow.
if (!isMainThread) {
  const { world, runs, rate } = workerData as Series;
  const worlds: Record<string, NewWorld> = world[0] === 'equal' ? equalWorlds : unequalWorlds;
  const results = [];
  for (let seed = 0; seed < runs; seed++) {
    const { outcome, winners, duels, tookMs } = await simulateRace(worlds[world[1]]!, seed, { rate });
    results.push({ outcome, winner: winners[0], gain: duels.get('1')?.gains.mean, tookMs });
  }
  parentPort?.postMessage(results);
}
