/**
 * Prints steps, one line each with the time it took. On a terminal the running step is shown with a spinner;
 * elsewhere a long step says every ten seconds that it is still at work.
 */
const FRAMES = ['⠋', '⠙', '⠹', '⠸', '⠼', '⠴', '⠦', '⠧', '⠇', '⠏'];
const FRAME_INTERVAL_MS = 100;
const PLAIN_INTERVAL_MS = 10_000;

export function newProgress({ stream = process.stdout } = {}) {
  const live = stream.isTTY === true && process.env.TERM !== 'dumb';
  const started = performance.now();
  /** Steps may run at once: their titles, with what each says of itself. */
  const running = new Map();
  const listeners = new Set();
  let timer;
  let frame = 0;

  const clear = () => {
    if (live) stream.write('\r\u001b[2K');
  };
  const line = (text) => {
    clear();
    stream.write(`${text}\n`);
    for (const listener of listeners) listener(text);
  };
  const draw = () => {
    const texts = [...running].map(([title, { start, detail }]) => {
      const elapsed = seconds(performance.now() - start);
      return `${title}  ${elapsed}${detail && `  ${detail}`}`;
    });
    if (!live) return line(`… ${texts.join(', ')}`);
    clear();
    const text = `${FRAMES[frame++ % FRAMES.length]} ${texts.join(', ')}`;
    stream.write(text.slice(0, (stream.columns ?? 80) - 1));
  };

  /** Runs `work(report)`; `report(text)` shows how far it is. Answers what work answers. */
  async function step(title, work, hasPassed = () => true) {
    const start = performance.now();
    const state = { start, detail: '' };
    running.set(title, state);
    timer ??= setInterval(draw, live ? FRAME_INTERVAL_MS : PLAIN_INTERVAL_MS);
    const end = (sign) => {
      running.delete(title);
      if (running.size === 0) timer = void clearInterval(timer);
      line(`${sign} ${title}  ${seconds(performance.now() - start)}`);
    };
    try {
      const result = await work((text) => (state.detail = text));
      end(hasPassed(result) ? '✓' : '✗');
      return result;
    } catch (error) {
      end('✗');
      throw error;
    }
  }

  /** Sends all further lines to another reader too. Answers the function that ends this. */
  const listen = (listener) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  };

  return { step, line, listen, elapsed: () => seconds(performance.now() - started) };
}

export function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}
