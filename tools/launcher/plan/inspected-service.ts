interface InspectedService {
  /** Empty if no service is inspected. */
  readonly name: string;
  /** The inspector port of the service's first instance. Further instances get the following ports. */
  readonly firstPort: number;
}

/** Reads the `SERVICE:PORT` that `npm run dev -- --inspect` passes to the launcher. */
export function readInspectedService(): InspectedService {
  const [name = '', firstPort] = (process.env['TRISTATE_INSPECT'] ?? '').split(':');
  return { name, firstPort: Number(firstPort ?? process.debugPort) };
}
