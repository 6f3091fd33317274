/** The options with which `up` has last started a shop. evolve.json has them as the text of a printed command. */
import { z } from 'zod';

import { evolveFile } from '#launcher/state/replace-data.js';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { isFreePort } from '#launcher/system/ports.js';
import type { Words } from '../shell.js';

type DataFiles = Readonly<Record<string, string>>;

const recordSchema = z.looseObject({
  data: z.array(z.looseObject({ upOptions: z.string() })).default([]),
});

/** A damaged record counts as missing, as it does for the launcher. */
function readRecord(files: DataFiles): z.infer<typeof recordSchema> {
  try {
    return recordSchema.parse(JSON.parse(files[evolveFile] ?? ''));
  } catch {
    return { readOnly: [], data: [] };
  }
}

/** Without a front door, a stage uses this many consecutive ports. */
const portsOfInstances = 3;
const defaultPort = 8080;
const portStep = 100;

/** Returns the options as words, by undoing `shellWord`. No shell ever reads the text, which may come from a backup. */
export function readUpWords(files: DataFiles): Words {
  const text = readRecord(files).data[0]?.upOptions ?? `--stage ${guessStage(files)}`;
  const words = text.match(/(?:'[^']*'|\\'|[^\s'])+/g) ?? [];
  return words
    .map((word) => word.replaceAll(/'([^']*)'|\\(')/g, '$1$2'))
    .filter((word) => word !== '--detach');
}

export const hasUpWords = (files: DataFiles): boolean => readRecord(files).data.length > 0;

/** A shop that has never finished a start has no record, and neither has the data of an early release. */
function guessStage(files: DataFiles): number {
  const has = (database: string): boolean => `secrets/database-${database}.password` in files;
  if (has('account')) return 10;
  return has('shop_account') ? 8 : 1;
}

/** Returns the files with `words` as their latest options, which a repeated restore then finds. */
export function withUpWords(files: DataFiles, words: Words): DataFiles {
  const record = readRecord(files);
  const upOptions = [...words, '--detach'].map(shellWord).join(' ');
  const data = record.data.map((one, index) => (index === 0 ? { ...one, upOptions } : one));
  return { ...files, [evolveFile]: JSON.stringify({ ...record, data }, null, 2) };
}

function valueOf(words: Words, option: string): string | undefined {
  return words.includes(option) ? words[words.indexOf(option) + 1] : undefined;
}

export function stageOf(words: Words): number {
  return Number(valueOf(words, '--stage'));
}

/** Describes the options that decide in which databases a shop looks for its data, such as `stage 8 with postgres.orderShards=4`. */
export function describeShape(words: Words): string {
  const settings = words.filter((word) =>
    /^(postgres\.(layout|orderShards)|services\.[^.]+\.database)=/.test(word),
  );
  return `stage ${stageOf(words)}${settings.length === 0 ? '' : ` with ${settings.toSorted().join(', ')}`}`;
}

const isValuesOption = (word = ''): boolean => ['--stage', '--set', '--set-json'].includes(word);
const describesValues = (word: string, index: number, words: Words): boolean =>
  isValuesOption(word) || isValuesOption(words[index - 1]);

/** Takes stage and values from `values`, and ports and console from `place`. */
export function joinUpWords(values: Words, place: Words): Words {
  return [...values.filter(describesValues), ...place.filter((...word) => !describesValues(...word))];
}

/** The options of a backup that hold in a new folder. A console that was open to the network is not opened again. */
export function withoutPlace(words: Words): Words {
  const port = valueOf(words, '--port');
  const place = [...(port ? ['--port', port] : []), ...words.filter((word) => word === '--no-console')];
  return joinUpWords(words, place);
}

/** Moves a shop to other ports if its ports are taken, for example by the shop that the backup was made of. */
export async function onFreePort(words: Words): Promise<Words> {
  const asked = Number(valueOf(words, '--port') ?? defaultPort);
  const count = stageOf(words) === 3 ? portsOfInstances : 1;
  const isFree = async (first: number): Promise<boolean> =>
    (await Promise.all(Array.from({ length: count }, (_, next) => isFreePort(first + next)))).every(Boolean);
  let port = asked;
  while (!(await isFree(port))) port = port < 65_000 ? port + portStep : defaultPort;
  if (port === asked) return words;
  const isPort = (word = ''): boolean => word === '--port' || word === '--console-port';
  return [
    ...words.filter((word, index) => !isPort(word) && !isPort(words[index - 1])),
    '--port',
    String(port),
  ];
}
