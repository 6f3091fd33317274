import type { JmxConnection } from './jrmp/jmx.js';

/** The state of a running JVM. Bytes, milliseconds, and shares of all cores. */
export interface JvmValues {
  readonly process: string;
  readonly vm: string;
  readonly uptimeMs: number;
  readonly heapUsedBytes: number;
  readonly heapMaxBytes: number;
  readonly threads: number;
  readonly classes: number;
  readonly cpuShare: number;
  readonly collections: number;
  readonly collectionMs: number;
}

const collectors = /^java\.lang:.*\btype=GarbageCollector\b/;

export async function readJvm(jmx: JmxConnection): Promise<JvmValues> {
  const runtime = await jmx.read('java.lang:type=Runtime', ['Name', 'VmName', 'VmVersion', 'Uptime']);
  const memory = await jmx.read('java.lang:type=Memory', ['HeapMemoryUsage']);
  const threading = await jmx.read('java.lang:type=Threading', ['ThreadCount']);
  const loading = await jmx.read('java.lang:type=ClassLoading', ['LoadedClassCount']);
  const system = await jmx.read('java.lang:type=OperatingSystem', ['ProcessCpuLoad']);
  const heap = memory['HeapMemoryUsage'] as { readonly used: number; readonly max: number };
  let [collections, collectionMs] = [0, 0];
  for (const name of (await jmx.listBeans()).filter((each) => collectors.test(each))) {
    const collector = await jmx.read(name, ['CollectionCount', 'CollectionTime']);
    collections += Number(collector['CollectionCount']);
    collectionMs += Number(collector['CollectionTime']);
  }
  return {
    process: String(runtime['Name']),
    vm: `${String(runtime['VmName'])} ${String(runtime['VmVersion'])}`,
    uptimeMs: Number(runtime['Uptime']),
    heapUsedBytes: heap.used,
    heapMaxBytes: heap.max,
    threads: Number(threading['ThreadCount']),
    classes: Number(loading['LoadedClassCount']),
    cpuShare: Number(system['ProcessCpuLoad']),
    collections,
    collectionMs,
  };
}
