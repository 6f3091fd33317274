import { createHash } from 'node:crypto';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { plainName } from '#input/names.js';
import { readTextFile } from '#input/text-file.js';
import { leavesOf } from '#launcher/plan/values/mapping.js';
import { repositoryRoot } from '#launcher/repository.js';
import { phrases } from '../phrases.js';
import { fileSchema, type WrittenFile } from './schema.js';
import { Source } from './source.js';

interface Exercise {
  /** The keys of the variant `yours` that the learner may set. A value that the task sets is never among them. */
  readonly yours?: RegExp;
  /** For an exercise in code: the service, the learner's file in its folder, and the digest of all other files. */
  readonly code?: { readonly service: string; readonly file: string; readonly digest: string };
}

export const exercises: Readonly<Record<string, Exercise>> = {
  '1-slow-pages.yaml': { yours: /^shop\.values\./ },
  '2-crawler.yaml': { yours: /^settings\.cache\./ },
  '3-missing-order.yaml': { yours: /^shop\.values\./ },
  '4-long-outage.yaml': { yours: /^load\.retry\b/ },
  '5-paid-twice.yaml': { yours: /^load\.(timeout|retry)\b/ },
  '6-paid-but-rejected.yaml': { yours: /^shop\.values\./ },
  '7-wrong-points.yaml': { code: { service: 'bonus', file: 'award-points.ts', digest: '850eac3241612a0e' } },
  '8-full-van.yaml': { code: { service: 'delivery', file: 'book-delivery.ts', digest: 'd279b90bfc1894d2' } },
};

export const workshopFolder = join(repositoryRoot, 'examples/workshop');
const answerFolders = ['solutions', 'wrong-cures'];
const taskKeys = ['shop', 'load', 'settings', 'balance', 'timeline', 'expect', 'command'] as const;

const say = phrases(
  {
    changed: (key: string, reference: string) =>
      `${key} belongs to the task of this exercise, and differs from ${reference}: undo that change. To experiment freely, copy the file and change its question`,
    notYours: (key: string) =>
      `${key} is not part of your fix, and would change the task: read the comment above "variants"`,
    oneVariant: 'an exercise has exactly one variant, named yours',
    changedCode: (file: string) =>
      `the task's code in examples/workshop has changed: undo all changes except those in ${file}`,
    solved: 'Solved. ',
  },
  {
    changed: (key, reference) =>
      `${key} 属于这个练习的题目，且与 ${reference} 不同：请撤销这处修改。若想自由实验，请复制文件并修改它的 question`,
    notYours: (key) => `${key} 不属于你的解法，而且会改变题目：请阅读 "variants" 上方的注释`,
    oneVariant: '练习只能有一个变体，名称为 yours',
    changedCode: (file) => `examples/workshop 中属于题目的代码被修改了：请撤销 ${file} 之外的所有修改`,
    solved: '已解决。',
  },
);

/** Begins the answer of an exercise. No file contains these words, so a changed copy cannot claim them. */
export const { solved } = say;

/** The learner edits the exercise's file, so its solution is the reference for the task. */
function readSolution(name: string): WrittenFile {
  return fileSchema.parse(
    new Source(`solutions/${name}`, readTextFile(join(workshopFolder, 'solutions', name))).read(),
  );
}

const questions = new Map<string, string | undefined>();

/** A missing or broken solution must not stop other experiments. */
function questionOf(name: string): string | undefined {
  try {
    if (!questions.has(name)) questions.set(name, readSolution(name).question);
  } catch {
    questions.set(name, undefined);
  }
  return questions.get(name);
}

/** The file's folder, relative to the workshop. Undefined for a text that is in no file. */
function folderOf({ name }: Source): string | undefined {
  return existsSync(name) && existsSync(workshopFolder)
    ? relative(realpathSync(workshopFolder), dirname(realpathSync(name)))
    : undefined;
}

/** Returns a fingerprint of the code that judges an exercise: all files that it runs, except the learner's file. */
export function digestOf(service: string, folder = workshopFolder): string {
  const migrations = readdirSync(join(folder, service, 'migrations')).filter((name) => name.endsWith('.sql'));
  const own = [
    'books.ts',
    'main.ts',
    'values.yaml',
    ...migrations.sort().map((name) => `migrations/${name}`),
  ];
  const paths = ['run-participant.ts', 'courier/main.ts', ...own.map((name) => `${service}/${name}`)];
  // An editor may change line endings and indentation.
  const texts = paths.map((path) => readTextFile(join(folder, path)).replace(/\s+/g, ''));
  return createHash('sha256').update(texts.join('\n')).digest('hex').slice(0, 16);
}

/**
 * Recognises an exercise of the workshop by its place or its question, and adds a problem for each change of its task.
 *
 * @returns true if the file is an exercise
 */
export function checkExercise(source: Source, file: WrittenFile): boolean {
  const folder = folderOf(source);
  const isAnswer = answerFolders.includes(folder ?? '.');
  const names = Object.keys(exercises);
  const name =
    names.find((one) => (folder === '' || isAnswer) && one === basename(source.name)) ??
    names.find((one) => questionOf(one) === file.question);
  if (name === undefined) return false;
  const task = readSolution(name);
  for (const key of taskKeys)
    if (!isDeepStrictEqual(file[key], task[key]))
      source.add([key], say.changed(key, `examples/workshop/solutions/${name}`));
  if (Object.keys(file.variants ?? {}).join() !== 'yours') source.add(['variants'], say.oneVariant);
  else checkCure(source, file, exercises[name] ?? {}, isAnswer);
  return true;
}

function checkCure(
  source: Source,
  { variants, shop }: WrittenFile,
  { yours, code }: Exercise,
  isAnswer: boolean,
): void {
  const cure = variants?.['yours'] ?? {};
  // Like the reader of the file, ignore the case and the separators of a name.
  const plain = (key: string): string => plainName(key).replace(/[^a-z\d]/g, '');
  const ofTask = new Set([...leavesOf({ shop }).keys()].map(plain));
  for (const key of leavesOf(cure).keys()) {
    const isAllowed =
      code === undefined ? yours?.test(key) === true && !ofTask.has(plain(key)) : key === 'shop.example';
    if (!isAllowed) source.add(['variants', 'yours', ...key.split('.')], say.notYours(key));
  }
  if (code === undefined) return;
  if (!isAnswer && cure.shop?.example !== `workshop/${code.service}`)
    source.add(['variants', 'yours', 'shop', 'example'], say.notYours('shop.example'));
  if (digestOf(code.service) !== code.digest)
    source.add(['variants'], say.changedCode(`${code.service}/${code.file}`));
}
