/** These commands have no `--state`, or start shops of their own without it. */
const statelessCommands = /^(run|evolution|stages|secrets|forward|move-to-volumes|store run)\b/;

/** A suggested command ends with its line or its quotation, or at a punctuation mark. */
const suggestion = /(?<=npx |`)tristate ([a-z][^`\n;)，。）]*?)(?=$|[`\n;)，。）]| &&| {2}|, |\.(?:\s|$))/g;

/**
 * Appends the state folder to each `tristate` command that a text suggests. Without it, the command would act on the
 * default folder, which may hold another shop. A command that already names a shop stays as it is.
 *
 * @param stateArgument ` --state FOLDER`, quoted for a shell; empty for the default folder
 */
export function addStateToCommands(text: string, stateArgument: string): string {
  return text.replace(suggestion, (command, words: string) =>
    statelessCommands.test(words) || / --(state|url|kube|help)\b/.test(words)
      ? command
      : command + stateArgument,
  );
}
