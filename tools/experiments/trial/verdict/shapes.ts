import { describeCheck, isCandidate, nameOf, type Attempt, type Version } from './evidence.js';

/** The types that each field of one kind of object has had. */
type Fields = Map<string, Set<string>>;

interface Kind {
  readonly route: string;
  /** The place of the object in the body, such as `items[].`. */
  readonly path: string;
  old?: Fields;
  readonly byVersion: Map<Version, Fields>;
}

/** The fields of this answer are the routes themselves. */
const documentRoute = 'GET /api/openapi.json';

/** Compares the fields in the answers of each new version with the fields in the answers of the old versions. */
export class Shapes {
  private readonly kinds = new Map<string, Kind>();

  get hasOldAnswers(): boolean {
    return [...this.kinds.values()].some(({ old }) => old !== undefined);
  }

  note({ route, check, status, trouble, version }: Attempt, body: unknown): void {
    if (route === undefined || route === documentRoute || trouble !== undefined || version === undefined)
      return;
    const walk = (value: unknown, path: string, context: string): void => {
      if (Array.isArray(value))
        return value.forEach((item) => walk(item, `${path.slice(0, -1)}[].`, context));
      if (typeof value !== 'object' || value === null) return;
      const entries = Object.entries(value as Record<string, unknown>);
      // A rejected order has other fields than a confirmed order, so only objects in the same state are compared.
      const state = ['status', 'code'].map((name) => new Map(entries).get(name));
      const key = `${context} ${path} ${state.join()}`;
      const fields = this.fieldsOf(key, { route, path }, version);
      for (const [name, inner] of entries) {
        fields.set(name, (fields.get(name) ?? new Set<string>()).add(typeOf(inner)));
        walk(inner, `${path}${name}.`, key);
      }
    };
    walk(body, '', `${check === undefined ? route : describeCheck(check)} ${status}`);
  }

  /** Returns a sentence for each field that a new version has added, dropped or given another type. */
  listChanges(): string[] {
    const routesByChange = new Map<string, Set<string>>();
    for (const { route, path, old, byVersion } of this.kinds.values())
      for (const [version, fields] of old === undefined ? [] : byVersion)
        for (const name of new Set([...(old?.keys() ?? []), ...fields.keys()])) {
          const change = describeChange(path + name, old?.get(name), fields.get(name));
          const text = `${nameOf(version)} ${change}`;
          if (change !== undefined)
            routesByChange.set(text, (routesByChange.get(text) ?? new Set<string>()).add(route));
        }
    return [...routesByChange].map(([text, routes]) => `${text} on ${[...routes].sort().join(', ')}`).sort();
  }

  private fieldsOf(key: string, place: Pick<Kind, 'route' | 'path'>, version: Version): Fields {
    const kind: Kind = this.kinds.get(key) ?? { ...place, byVersion: new Map() };
    this.kinds.set(key, kind);
    if (!isCandidate(version)) return (kind.old ??= new Map());
    const fields: Fields = kind.byVersion.get(version) ?? new Map();
    kind.byVersion.set(version, fields);
    return fields;
  }
}

const typeOf = (value: unknown): string =>
  value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;

function describeChange(field: string, old?: Set<string>, now?: Set<string>): string | undefined {
  if (old === undefined) return `adds the field “${field}”`;
  if (now === undefined) return `omits the field “${field}”`;
  // null stands for a value that is not known yet.
  const [former, types] = [old, now].map((all) =>
    [...all]
      .filter((type) => type !== 'null')
      .sort()
      .join(' or '),
  );
  return former && types && former !== types ? `changes “${field}” from ${former} to ${types}` : undefined;
}
