import { isUnfinished, type RepairOutcome } from '#client/repair-all.js';

interface Style {
  readonly isDryRun?: boolean | undefined;
  readonly hasIds?: boolean;
}

/** Returns the lines for the results of repairs. An explanation that several results share is printed only once. */
export function describeRepairs(
  repairs: readonly RepairOutcome[],
  { isDryRun, hasIds = true }: Style,
): string[] {
  const printed = new Set<string>();
  return repairs.flatMap((repair) => {
    const { gid, result, detail } = repair;
    const head = `${hasIds ? `${gid}  ` : ''}${nameResult(result, isDryRun)}`;
    if (!isUnfinished(repair))
      return [head, ...(detail === '' ? [] : detail.split('; ').map((change) => `  ${change}`))];
    const sentences = detail.split(/(?<=\.) /);
    // What is left of an incomplete repair is always printed in full.
    const fresh = sentences.filter((sentence) => result === 'incomplete' || !printed.has(sentence));
    const [first = 'for a reason given above', ...others] = fresh;
    for (const sentence of sentences) printed.add(sentence);
    return [`${head}: ${first}`, ...others.map((sentence) => `  ${sentence}`)];
  });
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
