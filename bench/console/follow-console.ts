import { sessionSchema } from '#contract/console/session.js';

/** Reads the events of the shop as a page does, without a browser. @returns a function that ends it */
export async function followConsole(url: string): Promise<() => Promise<void>> {
  const opened = await fetch(`${url}/api/session`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{}',
  });
  const { token } = sessionSchema.parse(await opened.json());
  const stream = new AbortController();
  const response = await fetch(`${url}/api/live`, {
    headers: { authorization: `Bearer ${token}` },
    signal: stream.signal,
  });
  if (response.body === null) throw new Error(`the console answered with ${response.status}`);
  const reading = response.body.pipeTo(new WritableStream()).catch((error: unknown) => {
    if (!stream.signal.aborted) throw error;
  });
  return async () => {
    stream.abort();
    await reading;
  };
}
