import assert from 'node:assert/strict';
import { kubectl, linesOf } from './commands.js';

/** Fails if a probe kills a container during `work`. @returns the figures of `work` */
export async function withoutProbeKills(work: () => Promise<string>): Promise<string> {
  const before = await listProbeKills();
  const figures = await work();
  const kills = (await listProbeKills()).filter((kill) => !before.includes(kill));
  assert.ok(kills.length === 0, `${figures}, but probes killed containers:\n${kills.join('\n')}`);
  return `${figures}, no probe killed a container`;
}

/** Events outlive their pod, unlike its count of restarts. A repeated kill only raises the count of its event. */
async function listProbeKills(): Promise<string[]> {
  const format = String.raw`jsonpath={range .items[*]}{.metadata.name} {.message} ({.count}){"\n"}{end}`;
  const events = await kubectl('get', 'events', '--field-selector', 'reason=Killing', '--output', format);
  return linesOf(events).filter((line) => /failed (liveness|startup) probe/.test(line));
}
