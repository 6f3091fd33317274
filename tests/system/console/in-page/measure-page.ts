// Runs in the browser, as a script without imports.
{
  const measured = { firstProcessAtMs: 0, frames: 0, dots: 0, stepsMs: [] as number[] };

  const observer = new MutationObserver(() => {
    if (document.querySelector('[data-node]') === null) return;
    measured.firstProcessAtMs = performance.now();
    observer.disconnect();
  });
  observer.observe(document, { subtree: true, childList: true });

  /** The topology clears its canvas once for each frame, and begins a path for each dot. */
  const count = (name: 'clearRect' | 'beginPath', counter: 'frames' | 'dots'): void => {
    const original = CanvasRenderingContext2D.prototype[name] as (...parameters: unknown[]) => void;
    CanvasRenderingContext2D.prototype[name] = function (...parameters: unknown[]): void {
      measured[counter] += 1;
      original.apply(this, parameters);
    };
  };
  count('clearRect', 'frames');
  count('beginPath', 'dots');

  /** From the key to the next frame on the screen. */
  addEventListener(
    'keydown',
    ({ timeStamp }) =>
      requestAnimationFrame(() => setTimeout(() => measured.stepsMs.push(performance.now() - timeStamp))),
    { capture: true },
  );

  /** Scrolls to the end of the diagram and back. @returns frames a second */
  const scroll = async (forMs: number): Promise<number> => {
    const stage = document.querySelector('.theatre [role=region]');
    if (stage === null) throw new Error('there is no diagram');
    const startedAtMs = performance.now();
    let frames = 0;
    for (;;) {
      const nowMs = await new Promise<number>((resolve) => requestAnimationFrame(resolve));
      if (nowMs - startedAtMs > forMs) return (1_000 * frames) / forMs;
      frames += 1;
      const share = (nowMs - startedAtMs) / forMs;
      stage.scrollTop = (1 - Math.abs(1 - 2 * share)) * (stage.scrollHeight - stage.clientHeight);
    }
  };

  const nextFrame = (): Promise<void> =>
    new Promise((resolve) => requestAnimationFrame(() => setTimeout(() => resolve())));

  /** Makes the page believe that its tab is hidden. */
  const hide = (): void => {
    Object.defineProperty(document, 'hidden', { value: true });
    document.dispatchEvent(new Event('visibilitychange'));
  };

  Object.assign(globalThis, { measured, scroll, nextFrame, hide });
}
