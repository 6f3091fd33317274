/** A broken part of the network. With neither `with` nor `from`, the process is cut off from all others. */
export interface Separation {
  readonly process: string;
  /** A partition: the other processes on its side. */
  readonly with?: readonly string[] | undefined;
  /** Only the links to these processes are affected. */
  readonly from?: readonly string[] | undefined;
}

/** The client of a proxy in front of a service: nginx, or the customers where there is none. */
export const entrance = 'clients';
/** The client of a proxy in front of a database server, until the replica has named itself. */
export const unnamedReplica = 'replication';

/** Whether no byte passes between two ends of a connection. */
export function separates(
  { process, with: companions, from }: Separation,
  one: string,
  other: string,
): boolean {
  const ends = [one, other];
  if (companions !== undefined) {
    // Customers reach both sides.
    if (ends.includes(entrance) || ends.includes(unnamedReplica)) return false;
    const isInGroup = (name: string): boolean => name === process || companions.includes(name);
    return isInGroup(one) !== isInGroup(other);
  }
  if (!ends.includes(process)) return false;
  const farEnd = one === process ? other : one;
  return from?.includes(farEnd === entrance ? 'nginx' : farEnd) ?? true;
}
