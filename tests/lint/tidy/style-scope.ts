import type { Finding, TextFile } from './sources.js';

const PAGE = /^tools\/console\/page\/([^/]+)\//;
/** The view of a lab is a part of the screen `labs`. */
const LAB_VIEW = /^tools\/labs\/[^/]+\/view\//;
/** Folders whose styles are for all screens. */
const SHARED = ['style', 'parts', 'shell', 'present', 'runs'];
/** A load test looks like a lab. */
const ALSO_STYLED: Readonly<Record<string, string>> = { load: 'labs' };
const CLASS_ATTRIBUTE = /\bclass=(?:"([^"]*)"|\{((?:[^{}]|\{[^{}]*\})*)\})/g;

interface StyledClass {
  readonly name: string;
  readonly folder: string;
  readonly file: string;
}

/**
 * All styles of the page are in one file. So a rule of one screen also applies to elements of another screen that
 * have the same class.
 */
export function styleScopeFindings(files: TextFile[]): Finding[] {
  const styled = files.filter(({ path }) => path.endsWith('.css')).flatMap(classesOutsideOfScreens);
  return files
    .filter(({ path }) => path.endsWith('.tsx'))
    .flatMap((file) =>
      file.text.split('\n').flatMap((text, index) => {
        const names = classesIn(text);
        return styled
          .filter(({ name, folder }) => names.has(name) && !isStyledBy(folderOf(file.path), folder))
          .map(({ name, file: style }) => ({
            path: file.path,
            line: index + 1,
            message: `has the class ${name}, which ${style} styles for another screen; rename one, or begin the rule with the class of its screen`,
          }));
      }),
    );
}

/** Classes at the beginning of a selector: they apply wherever the class appears. */
function classesOutsideOfScreens({ path, text }: TextFile): StyledClass[] {
  const folder = folderOf(path);
  if (folder === undefined || SHARED.includes(folder)) return [];
  const rules = text.replaceAll(/\/\*.*?\*\//gs, '').matchAll(/([^{}]+)\{/g);
  const names = [...rules]
    .flatMap(([, selectors = '']) => selectors.split(/,(?![^(]*\))/))
    .flatMap((selector) => /^\s*\.([\w-]+)/.exec(selector)?.[1] ?? []);
  return [...new Set(names)].map((name) => ({ name, folder, file: path }));
}

function classesIn(line: string): Set<string> {
  const values = [...line.matchAll(CLASS_ATTRIBUTE)].flatMap(([, text, code = '']) =>
    text === undefined ? [...code.matchAll(/'([^']*)'|`([^`]*)/g)].flatMap(([, ...texts]) => texts) : [text],
  );
  return new Set(values.flatMap((value) => value?.match(/[a-z][\w-]*/g) ?? []));
}

const isStyledBy = (screen: string | undefined, folder: string): boolean =>
  screen === folder || (screen !== undefined && ALSO_STYLED[screen] === folder);

const folderOf = (path: string): string | undefined => (LAB_VIEW.test(path) ? 'labs' : PAGE.exec(path)?.[1]);
