import { isUnfinished, type RepairOutcome } from '#client/repair-all.js';

interface Style {
  readonly isDryRun?: boolean | undefined;
  readonly hasIds?: boolean;
}

/** Returns a function that gives the lines for each result. An explanation that several results share appears once. */
export function newRepairDescriber({ isDryRun, hasIds = true }: Style): (repair: RepairOutcome) => string[] {
  const gidBySentence = new Map<string, string>();
  return (repair) => {
    const { gid, result, detail } = repair;
    const head = `${hasIds ? `${gid}  ` : ''}${nameResult(result, isDryRun)}`;
    if (!isUnfinished(repair))
      return [head, ...(detail === '' ? [] : detail.split('; ').map((change) => `  ${change}`))];
    const sentences = detail.split(/(?<=\.) /);
    // An incomplete repair always lists all its remaining changes.
    const fresh = sentences.filter((sentence) => result === 'incomplete' || !gidBySentence.has(sentence));
    const earlier = gidBySentence.get(sentences[0] ?? '');
    for (const sentence of fresh) gidBySentence.set(sentence, gid);
    const [first, ...others] = fresh[0] === sentences[0] ? fresh : [`as for ${earlier}`, ...fresh];
    return [`${head}: ${first}`, ...others.map((sentence) => `  ${sentence}`)];
  };
}

/** Returns a line such as `3 committed, 1 refused`. */
export function countResults(repairs: readonly RepairOutcome[], isDryRun: boolean | undefined): string {
  const results = repairs.map(({ result }) => result);
  return [...new Set(results)]
    .map((result) => `${results.filter((other) => other === result).length} ${nameResult(result, isDryRun)}`)
    .join(', ');
}

function nameResult(result: RepairOutcome['result'], isDryRun: boolean | undefined): string {
  return isDryRun === true && (result === 'committed' || result === 'undone') ? `would be ${result}` : result;
}
