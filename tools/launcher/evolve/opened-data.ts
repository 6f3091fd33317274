/** Builds the messages that tell the user which stage has which data, and the commands that start those stages. */
import { writeBlockedAs } from '#database/evolve/write-block.js';
import { placementOf } from '../plan/plan.js';
import { existingRoles } from '../postgres/roles.js';
import { chartFolder } from '../repository.js';
import type { ShopParts, ShopSite } from '../servers/shop-parts.js';
import { stateArgument, type StateFolder } from '../state/state-folder.js';
import { readValues, type Values } from '../plan/topology.js';
import { readEvolveRecord, updateEvolveRecord, type RecordedData } from './evolve-record.js';
import { ShopDatabases } from './shop-databases.js';
import { differencesFromStage, setOptionsOf } from './stage-values.js';

/**
 * The first stage of each group of stages that use the same databases. The groups are 1 to 7, 8 and 9, and 10 alone.
 */
const firstStages = [1, 8, 10];

/** Returns the names of the databases that contain a stage's accounts, products and orders. */
export function dataOf(values: Values): string[] {
  return [...new Set(Object.values(placementOf(values)).flat())];
}

/**
 * Returns the options with which `up` starts a shop with these values.
 * @param others the options that are not chart values, for example ` --port 9000`
 */
export function upOptionsOf(values: Values, others: string): string {
  // `up` refuses --external for values that name no external server.
  const namesServer = !values.postgres.enabled || values.redis.externalUrl !== '';
  const options = namesServer ? others : others.replace(' --external', '');
  return `--stage ${values.stage.number}${setOptionsOf(differencesFromStage(values))}${options}`;
}

export function upCommand({ path }: StateFolder, { upOptions }: Pick<RecordedData, 'upOptions'>): string {
  return `npx tristate up${stateArgument(path)} ${upOptions}`;
}

/** Returns the shell command that stops the running stage, and starts the stage that has `data`. */
export function switchCommand(state: StateFolder, data: Pick<RecordedData, 'upOptions'>): string {
  return `npx tristate down${stateArgument(state.path)} && ${upCommand(state, data)}`;
}

/** Returns the line with which `up` tells the user which databases the stage uses. */
export function describeOpenedData(state: StateFolder, values: Values): string {
  const own = dataOf(values);
  const opens = `Stage ${values.stage.number} opens the ${own.length === 1 ? 'database' : 'databases'} ${own.join(', ')}`;
  const isOld = readEvolveRecord(state).readOnly.some((name) => own.includes(name));
  const canEvolve = values.services.coordinator.replicas === 0 && !isOld;
  const command = `npx tristate evolve${stateArgument(state.path)} --to 10`;
  return `  ${opens}.${canEvolve ? ` \`${command}\` takes the data along to stage 10.` : ''}`;
}

export function recordOpenedData(state: StateFolder, values: Values, upOptions: string): void {
  const { data = [] } = readEvolveRecord(state);
  const databases = dataOf(values);
  const before = data.find((one) => one.databases[0] === databases[0]);
  const opened = { ...before, stage: values.stage.number, databases, upOptions };
  if (JSON.stringify(data[0]) !== JSON.stringify(opened))
    updateEvolveRecord(state, { data: [opened, ...data.filter((one) => one !== before)] });
}

/**
 * Returns the new `data` list of `evolve.json` after a switch. Each entry is a group of databases. The new stage's
 * entry comes first. In each entry whose data has moved to the new stage, `movedTo` names that stage's first database.
 */
export function withMovedData(
  data: readonly RecordedData[],
  { from, to, upOptions }: { readonly from: Values; readonly to: Values; readonly upOptions: string },
): RecordedData[] {
  const [source] = dataOf(from);
  const databases = dataOf(to);
  const others = data
    .filter((one) => one.databases[0] !== databases[0])
    .map((one) =>
      one.databases[0] === source || one.movedTo === source ? { ...one, movedTo: databases[0] } : one,
    );
  return [{ stage: to.stage.number, databases, upOptions, isEvolved: true }, ...others];
}

/**
 * Lists the groups of databases of all stages that have run in this state folder. Earlier releases did not record these
 * groups, so the stage of an unrecorded group is inferred from the names of its databases.
 */
export function listData({ state, runOptions }: Pick<ShopSite, 'state' | 'runOptions'>): RecordedData[] {
  const { data = [], reachedStage = 0 } = readEvolveRecord(state);
  const known = existingRoles(state);
  const unlisted = ['shop', 'shop_account', 'account'].map(
    (name) => known.includes(name) && !data.some((one) => one.databases.includes(name)),
  );
  const guessed = firstStages.flatMap((first, index): RecordedData[] => {
    if (unlisted[index] !== true) return [];
    const isEvolved = firstStages.findLast((stage) => stage <= reachedStage) === first;
    const plain = readValues(chartFolder, isEvolved ? reachedStage : first);
    const shards = known.filter((name) => /^shop_order(_\d)?$/.test(name)).length;
    const values =
      first === 8 && shards > 0 ? { ...plain, postgres: { ...plain.postgres, orderShards: shards } } : plain;
    return [
      {
        stage: values.stage.number,
        databases: dataOf(values),
        upOptions: upOptionsOf(values, runOptions),
        isEvolved,
      },
    ];
  });
  return [...data, ...guessed];
}

/** Returns the command that starts the stopped shop on its most recently used databases that are still writable. */
export function restartCommand(state: StateFolder): string {
  const { readOnly } = readEvolveRecord(state);
  const all = listData({ state, runOptions: ' --detach' });
  const open = all.find(({ databases }) => !databases.some((name) => readOnly.includes(name)));
  return upCommand(state, open ?? { upOptions: '--stage 1 --detach' });
}

/** Returns the group of databases to which `evolve` has moved the data of the stage with these values. */
export function findSuccessor(all: readonly RecordedData[], values: Values): RecordedData | undefined {
  const [first] = dataOf(values);
  const others = all.filter(({ databases }) => databases[0] !== first);
  const movedTo = all.find(({ databases }) => databases[0] === first)?.movedTo;
  return (
    others.find(({ databases }) => databases[0] === movedTo) ?? others.find(({ isEvolved }) => isEvolved)
  );
}

/**
 * Returns the last lines that `up` and `evolve` print. They list the other stages that have data of the user, each with
 * the command that starts it.
 */
export async function describeOtherData(shop: ShopParts): Promise<string[]> {
  const { state } = shop.site;
  const { values } = shop.current;
  const databases = new ShopDatabases(shop);
  const own = dataOf(values);
  const all = listData(shop.site);
  const others = all.filter((data) => data.databases[0] !== own[0]);
  if (others.length === 0) return [];
  const { number } = values.stage;
  const successor = (await isReadOnly(databases, own)) ? findSuccessor(all, values) : undefined;
  const lines: string[] = [];
  for (const data of others.filter((one) => one !== successor)) {
    if (!(await hasOpenData(shop, databases, data))) continue;
    const along = data.stage < number && (await databases.findCustomerData(own)).length === 0;
    lines.push(
      `! Stage ${data.stage} has data of yours that stage ${number} does not show (${data.databases.join(', ')}). To open it:`,
      `    ${switchCommand(state, data)}`,
      ...(along
        ? [`  From there, \`npx tristate evolve${stateArgument(state.path)} --to ${number}\` takes it along.`]
        : []),
    );
  }
  if (successor !== undefined)
    lines.push(
      `! Stage ${number} is read-only: \`evolve\` has moved this data to stage ${successor.stage}. To order, open that stage:`,
      `    ${switchCommand(state, successor)}`,
    );
  return lines;
}

export async function isReadOnly(databases: ShopDatabases, names: readonly string[]): Promise<boolean> {
  return (await databases.use((connections) => writeBlockedAs(connections, 'source', names))).length > 0;
}

/**
 * True if the databases are writable, and contain more than the seed data of a new shop. If their servers are stopped,
 * only the list of read-only databases in `evolve.json` is checked.
 */
async function hasOpenData(shop: ShopParts, databases: ShopDatabases, data: RecordedData): Promise<boolean> {
  if (!databases.clustersOf(data.databases).every((cluster) => databases.isRunning(cluster)))
    return !data.databases.some((name) => readEvolveRecord(shop.site.state).readOnly.includes(name));
  const existing = await databases.existing(data.databases);
  if (existing.length === 0 || (await isReadOnly(databases, existing))) return false;
  return data.isEvolved === true || (await databases.findCustomerData(existing)).length > 0;
}
