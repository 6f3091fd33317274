import { expect, it } from '@jest/globals';
import { parseSegments } from './shared-memory.js';

const linux = `       key      shmid perms   size  cpid  lpid nattch   uid
   1548877      65536   600     56   812   990      3   101
`;
const macOs = `IPC status from <running system> as of Mon Jan  4 10:00:00 CET 2027
T     ID     KEY        MODE       OWNER    GROUP NATTCH  CPID  LPID
Shared Memory:
m  65536 0x0017a24d --rw-------      ann    staff      3    812    990

`;

it.each([
  ['Linux', linux],
  ['macOS', macOs],
])('reads the segments of %s', (_, table) => {
  expect(parseSegments(table)).toEqual([{ id: 65_536, creatorPid: 812, attachedProcesses: 3 }]);
});
