import { activeActiveLab } from '#labs/active-active/active-active-lab.js';
import { balancingLab } from '#labs/balancing/balancing-lab.js';
import { baseLab } from '#labs/base/base-lab.js';
import { cacheLab } from '#labs/cache/cache-lab.js';
import { capLab } from '#labs/cap/cap-lab.js';
import { commitLab } from '#labs/commit/commit-lab.js';
import { consistencyLab } from '#labs/consistency/consistency-lab.js';
import { failoverLab } from '#labs/failover/failover-lab.js';
import { heartbeatLab } from '#labs/heartbeat/heartbeat-lab.js';
import { ioLab } from '#labs/io/io-lab.js';
import { linearizableLab } from '#labs/linearizable/linearizable-lab.js';
import { nettyLab } from '#labs/netty/netty-lab.js';
import { paxosLab } from '#labs/paxos/paxos-lab.js';
import { raftLab } from '#labs/raft/raft-lab.js';
import { rmiLab } from '#labs/rmi/rmi-lab.js';
import { rollingRestartLab } from '#labs/rolling-restart/rolling-restart-lab.js';
import { rpcLab } from '#labs/rpc/rpc-lab.js';
import { storeLab } from '#labs/store/store-lab.js';
import { activeActiveTexts } from './reports/active-active-texts.js';
import { balancingTexts } from './reports/balancing-texts.js';
import { baseTexts } from './reports/base-texts.js';
import { cacheTexts } from './reports/cache-texts.js';
import { capTexts } from './reports/cap-texts.js';
import { commitTexts } from './reports/commit-texts.js';
import { consistencyTexts } from './reports/consistency-texts.js';
import { failoverTexts } from './reports/failover-texts.js';
import { heartbeatTexts } from './reports/heartbeat-texts.js';
import { ioTexts } from './reports/io-texts.js';
import { labEntry, type LabEntry } from './reports/lab-texts.js';
import { linearizableTexts } from './reports/linearizable-texts.js';
import { nettyTexts } from './reports/netty-texts.js';
import { paxosTexts } from './reports/paxos-texts.js';
import { raftTexts } from './reports/raft-texts.js';
import { rmiTexts } from './reports/rmi-texts.js';
import { rollingRestartTexts } from './reports/rolling-restart-texts.js';
import { rpcTexts } from './reports/rpc-texts.js';
import { storeLabTexts } from './reports/store-lab-texts.js';

/** Every lab, with its texts. */
export const labs: readonly LabEntry[] = [
  labEntry(activeActiveLab, activeActiveTexts),
  labEntry(balancingLab, balancingTexts),
  labEntry(baseLab, baseTexts),
  labEntry(cacheLab, cacheTexts),
  labEntry(capLab, capTexts),
  labEntry(commitLab, commitTexts),
  labEntry(consistencyLab, consistencyTexts),
  labEntry(failoverLab, failoverTexts),
  labEntry(heartbeatLab, heartbeatTexts),
  labEntry(ioLab, ioTexts),
  labEntry(linearizableLab, linearizableTexts),
  labEntry(nettyLab, nettyTexts),
  labEntry(paxosLab, paxosTexts),
  labEntry(raftLab, raftTexts),
  labEntry(rmiLab, rmiTexts),
  labEntry(rollingRestartLab, rollingRestartTexts),
  labEntry(rpcLab, rpcTexts),
  labEntry(storeLab, storeLabTexts),
];
