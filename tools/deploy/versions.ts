// The chart values that choose each service's version. A change maps the path of a value to the value; null removes it.
import { basename } from 'node:path';
import { Failure } from '#client/failure.js';
import { canaryDefaults } from '#contract/canaries.js';
import { isBuiltIn } from '#contract/service-names.js';
import { canaryOf } from '#launcher/plan/values/canaries.js';
import { mergeValues, valueAt, type Mapping } from '#launcher/plan/values/mapping.js';
import type { ServiceValues } from '#launcher/plan/values/values.js';
import { isOfWorkingTree, repository } from './image.js';
import type { Tags } from './program-tags.js';

type Service = ServiceValues & { readonly image?: string };

export const servicesOf = (values: Mapping): Record<string, Service> =>
  (mergeValues({}, values)['services'] ?? {}) as Record<string, Service>;

/** Gives each program its new tag, and ends the canaries and promotions of earlier working trees. */
export function replaceAll(installed: Mapping, { tree, programs }: Tags): Mapping {
  const former = Object.keys(valueAt(installed, 'image.programTags') ?? {});
  const change: Mapping = {
    ...under('image', { repository, tag: tree, programTagsFor: tree }),
    ...under('image.programTags', { ...Object.fromEntries(former.map((name) => [name, null])), ...programs }),
  };
  for (const [name, { image, canary }] of Object.entries(servicesOf(installed))) {
    if (isOfWorkingTree(image)) change[`services.${name}.image`] = null;
    if (isOfWorkingTree(canary?.image)) change[`services.${name}.canary`] = null;
  }
  return change;
}

/** Returns the tag of the program that a service runs. */
export const tagOfService = (values: Mapping, name: string, { tree, programs }: Tags): string =>
  programs[basename(servicesOf(values)[name]?.program || name)] ?? tree;

/** Sets all values of the canary, because Helm would reuse what an earlier canary has left. */
export function startCanary(installed: Mapping, name: string, tag: string): Mapping {
  const { replicas, percent } = canaryOf(servicesOf(installed)[name]) ?? canaryDefaults;
  return under(`services.${name}.canary`, { image: `${repository}:${tag}`, program: '', replicas, percent });
}

export function promote(installed: Mapping, name: string): Mapping {
  const canary = canaryOf(servicesOf(installed)[name]);
  if (canary === undefined)
    throw new Failure(`${name} has no canary to promote. Start a canary with --canary ${name}.`);
  const { image, program } = canary;
  return under(`services.${name}`, { ...(image && { image }), ...(program && { program }), canary: null });
}

/** Returns a service to the version before its promotion. @param history the values of each revision, oldest first */
export function undoPromotion(history: readonly Mapping[], name: string): Mapping {
  const revisions = history.flatMap((values) => servicesOf(values)[name] ?? (isBuiltIn(name) ? {} : []));
  const found = revisions.map(({ image, program }: Partial<Service>) => ({
    image: image || null,
    program: program || null,
  }));
  // Helm keeps ten revisions, so the history may no longer reach back to the original version.
  const versions: typeof found = [
    { image: null, program: isBuiltIn(name) ? null : (found[0]?.program ?? null) },
  ];
  for (const version of found) {
    const index = versions.findIndex(
      ({ image, program }) => image === version.image && program === version.program,
    );
    // A return to an earlier version drops the later versions, so that a second rollback goes further back.
    if (index >= 0) versions.length = index + 1;
    else versions.push(version);
  }
  const former = versions.at(-2);
  if (former === undefined)
    throw new Failure(`${name} has no canary or promoted version, so there is nothing to roll back.`);
  return under(`services.${name}`, former);
}

/** Returns a sentence for each canary that has ended or runs, and for each service with a version of its own. */
export function describeVersions(before: Mapping, after: Mapping): string[] {
  const names = Object.keys({ ...servicesOf(before), ...servicesOf(after) });
  const describe = (...parts: unknown[]): string => parts.filter(Boolean).join(' of ');
  return names.flatMap((name) => {
    const service = servicesOf(after)[name];
    const canary = canaryOf(service);
    const version = describe(isBuiltIn(name) && service?.program, service?.image);
    const lines = [];
    if (version) lines.push(`${name} runs a version of its own: ${version}.`);
    else if (valueAt(before, `services.${name}.image`)) lines.push(`${name} runs the shop's image again.`);
    if (canary)
      lines.push(
        `The canary of ${name} runs ${describe(canary.program, canary.image)}, and gets ${canary.percent} % of its requests.`,
      );
    else if (canaryOf(servicesOf(before)[name])) lines.push(`The canary of ${name} is removed.`);
    return lines;
  });
}

const under = (path: string, values: Mapping): Mapping =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [`${path}.${key}`, value]));
