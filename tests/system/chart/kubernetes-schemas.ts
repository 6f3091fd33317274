import { execFileSync } from 'node:child_process';
import path from 'node:path';
import ts from 'typescript';
import type { KubernetesObject } from './render.js';
import { toolsFolder } from './tools.js';

/** The package that describes the objects of an API group. */
function packageOf(apiVersion: string): string {
  if (apiVersion.startsWith('monitoring.coreos.com/')) return '@kubernetes-models/prometheus-operator';
  if (apiVersion.startsWith('gateway.networking.k8s.io/')) return '@kubernetes-models/gateway-api';
  return 'kubernetes-models';
}

function moduleOf({ apiVersion, kind }: KubernetesObject): string {
  return `${packageOf(apiVersion)}/${apiVersion}/${kind}`;
}

/**
 * Errors of the objects according to the OpenAPI schemas of Kubernetes: types, formats and missing fields.
 * They are computed in a separate process, because Jest cannot load modules with circular imports.
 */
export function schemaFindings(objects: readonly KubernetesObject[]): string[] {
  const entries = objects.map((object) => ({
    file: path.join(toolsFolder, 'node_modules', `${moduleOf(object)}.js`),
    object,
  }));
  const output = execFileSync(process.execPath, [path.join(import.meta.dirname, 'validate/main.js')], {
    input: JSON.stringify(entries),
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    env: {},
  });
  return JSON.parse(output) as string[];
}

/**
 * Fields that no schema contains. The schemas allow them, as the API server does with a warning. The compiler
 * finds them: the objects are written as literals of the types that are generated from the schemas.
 */
export function unknownFields(objects: readonly KubernetesObject[]): string[] {
  const lines = objects.map((object, index) => {
    const type = `import(${JSON.stringify(moduleOf(object))}).I${object.kind}`;
    return `export const object${index}: ${type} = ${JSON.stringify(object)};`;
  });
  const file = path.join(toolsFolder, 'objects.ts');
  const options: ts.CompilerOptions = {
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    types: [],
    // The default library has the types of browsers, which take longer to read than all objects.
    lib: ['lib.es2020.d.ts'],
  };
  const host = ts.createCompilerHost(options);
  const files = ts.createCompilerHost(options);
  const text = lines.join('\n');
  host.fileExists = (name) => name === file || files.fileExists(name);
  host.readFile = (name) => (name === file ? text : files.readFile(name));
  host.getSourceFile = (name, languageVersion, ...rest) =>
    name === file
      ? ts.createSourceFile(name, text, languageVersion)
      : files.getSourceFile(name, languageVersion, ...rest);
  return ts
    .getPreEmitDiagnostics(ts.createProgram([file], options, host))
    .map(({ messageText, start, file: source }) => {
      const index = source && start !== undefined ? source.getLineAndCharacterOfPosition(start).line : 0;
      const object = objects[index];
      return `${object?.kind} ${object?.metadata.name}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`;
    });
}
