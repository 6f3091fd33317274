/**
 * Describes the output of Helm by its differences from `base`, another output. The description loses nothing: together
 * with `base`, it determines every line of `rendered`.
 *
 * Each object of `rendered` gets a line with `=`, its kind and its name. Below that line are the differences from the
 * same object in `base`: `@ 7` is a line number within the base object, `-` removes a line, and `+` adds a line.
 */
export function describeDifferences(base: string, rendered: string): string {
  const baseObjects = new Map(splitObjects(base));
  const lines = splitObjects(rendered).flatMap(([title, object]) => [
    `= ${title}`,
    ...diffLines(baseObjects.get(title) ?? [], object),
  ]);
  return `${lines.join('\n')}\n`;
}

function splitObjects(rendered: string): [title: string, lines: string[]][] {
  return rendered.split(/^(?=---$)/m).map((text) => {
    const title = [/^kind: (.*)/m, /^ {2}name: (.*)/m].map((field) => field.exec(text)?.[1] ?? '-').join(' ');
    return [title, text.split('\n')];
  });
}

/** Returns the shortest list of edits, which keeps the longest common subsequence of the lines. */
function diffLines(from: readonly string[], to: readonly string[]): string[] {
  // common[i][j] is the length of the longest common subsequence of `from.slice(i)` and `to.slice(j)`.
  const common = Array.from({ length: from.length + 1 }, () => new Uint32Array(to.length + 1));
  const at = (i: number, j: number): number => common[i]?.[j] ?? 0;
  for (let i = from.length - 1; i >= 0; i--)
    for (let j = to.length - 1; j >= 0; j--)
      common[i]![j] = from[i] === to[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));

  const edits: string[] = [];
  let [i, j] = [0, 0];
  while (i < from.length || j < to.length) {
    if (from[i] === to[j]) {
      [i, j] = [i + 1, j + 1];
      continue;
    }
    edits.push(`@ ${i + 1}`);
    while (from[i] !== to[j]) {
      const removes = i < from.length && at(i + 1, j) >= at(i, j + 1);
      edits.push(removes ? `-${from[i++]}` : `+${to[j++]}`);
    }
  }
  return edits;
}
