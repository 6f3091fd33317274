import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { createFileSystemLayer } from 'typescript/fs';
import { API, ModuleKind, ModuleResolutionKind } from 'typescript/sync';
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
  const compilerOptions = {
    module: ModuleKind.NodeNext,
    moduleResolution: ModuleResolutionKind.NodeNext,
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    types: [],
    // The default library has the types of browsers, which take longer to read than all objects.
    lib: ['lib.es2020.d.ts'],
  };
  using compiler = new API();
  const [program] = compiler.createSnapshot({
    fileSystem: createFileSystemLayer([[file, lines.join('\n')]]),
    createPrograms: [{ rootFiles: [file], compilerOptions }],
  }).operation.createdPrograms;
  return [...program.getProgramDiagnostics(), ...program.getSemanticDiagnostics(file)].map(
    ({ text, startPosition }) => {
      const object = objects[startPosition?.line ?? 0];
      return `${object?.kind} ${object?.metadata.name}: ${text}`;
    },
  );
}
