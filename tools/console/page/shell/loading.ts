import { signal, useSignal, type ReadonlySignal } from '@preact/signals';
import { useLayoutEffect } from 'preact/hooks';
import { ApiError } from './api.js';

const retryMs = 1_000;
/** The problems that end without any action of the visitor. */
const passingProblems = ['console-unavailable', 'shop-unavailable', 'switch-in-progress'];

/** The number of loads for which a screen waits. */
export const pendingLoads = signal(0);

export async function countAsPending<Result>(load: Promise<Result>): Promise<Result> {
  pendingLoads.value = pendingLoads.peek() + 1;
  try {
    return await load;
  } finally {
    pendingLoads.value = pendingLoads.peek() - 1;
  }
}

/**
 * Repeats `load` until it succeeds, or fails for a lasting reason.
 *
 * @param report gets the code of each problem, and undefined after the success
 * @returns the function that ends the attempts
 */
export function keepLoading(
  load: () => Promise<unknown>,
  report?: (code: string | undefined) => void,
): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isEnded = false;
  const attempt = async (): Promise<void> => {
    const code = await countAsPending(load()).then(
      () => undefined,
      (error: unknown) => (error instanceof ApiError ? error.code : 'console-unavailable'),
    );
    if (isEnded) return;
    report?.(code);
    if (code !== undefined && passingProblems.includes(code))
      timer = setTimeout(() => void attempt(), retryMs);
  };
  void attempt();
  return () => {
    isEnded = true;
    clearTimeout(timer);
  };
}

/**
 * Loads what a component needs, as `keepLoading` does. It begins before the paint, so that `pendingLoads` has no gap
 * between a screen's code and its data.
 *
 * @returns the code of the present problem
 */
export function useLoad(load: () => Promise<unknown>): ReadonlySignal<string | undefined> {
  const problem = useSignal<string | undefined>(undefined);
  useLayoutEffect(() => keepLoading(load, (code) => (problem.value = code)), []);
  return problem;
}
