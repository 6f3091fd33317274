import { describe, expect, it } from '@jest/globals';
import { Semaphore } from './semaphore.js';

describe('a semaphore', () => {
  /** Work that continues until the test ends it. */
  function newWork(): {
    started: string[];
    run: (name: string) => Promise<void>;
    end: (name: string) => void;
  } {
    const started: string[] = [];
    const ends = new Map<string, () => void>();
    return {
      started,
      run: (name) => {
        started.push(name);
        return new Promise((resolve) => ends.set(name, resolve));
      },
      end: (name) => ends.get(name)?.(),
    };
  }

  it('lets urgent work pass the work that waits', async () => {
    const semaphore = new Semaphore(1);
    const { started, run, end } = newWork();
    const [first] = ['a', 'b'].map((name) => semaphore.use(() => run(name)));
    void semaphore.useUrgently(() => run('c'));
    end('a');
    await first;
    expect(started).toEqual(['a', 'c']);
  });

  it('starts work up to its maximum, and the rest in order', async () => {
    const semaphore = new Semaphore(2);
    const { started, run, end } = newWork();
    const all = ['a', 'b', 'c', 'd'].map((name) => semaphore.use(() => run(name)));
    expect(started).toEqual(['a', 'b']);
    end('b');
    await all[1];
    expect(started).toEqual(['a', 'b', 'c']);
    end('a');
    await all[0];
    expect(started).toEqual(['a', 'b', 'c', 'd']);
    end('c');
    end('d');
    await Promise.all(all);
  });

  it('releases the place of failed work', async () => {
    const semaphore = new Semaphore(1);
    const failing = semaphore.use(() => Promise.reject(new Error('no')));
    const next = semaphore.use(() => Promise.resolve('done'));
    await expect(failing).rejects.toThrow('no');
    expect(await next).toBe('done');
    expect(await semaphore.use(() => Promise.resolve('again'))).toBe('again');
  });

  it('never exceeds its maximum when work ends and begins at the same time', async () => {
    const semaphore = new Semaphore(1);
    let inside = 0;
    let maxInside = 0;
    const visit = async (): Promise<void> => {
      inside += 1;
      maxInside = Math.max(maxInside, inside);
      await Promise.resolve();
      inside -= 1;
    };
    const come = (again: number): Promise<void> =>
      semaphore.use(visit).then(() => (again === 0 ? undefined : come(again - 1)));
    await Promise.all(Array.from({ length: 5 }, () => come(20)));
    expect(maxInside).toBe(1);
  });
});
