import { activeActiveLab } from '#labs/active-active/lab.js';
import { balancingLab } from '#labs/balancing/lab.js';
import { baseLab } from '#labs/base/lab.js';
import { cacheLab } from '#labs/cache/lab.js';
import { capLab } from '#labs/cap/lab.js';
import { commitLab } from '#labs/commit/lab.js';
import { consistencyLab } from '#labs/consistency/lab.js';
import { failoverLab } from '#labs/failover/lab.js';
import { heartbeatLab } from '#labs/heartbeat/lab.js';
import { ioLab } from '#labs/io/lab.js';
import { linearizableLab } from '#labs/linearizable/lab.js';
import { nettyLab } from '#labs/netty/lab.js';
import { paxosLab } from '#labs/paxos/lab.js';
import { raftLab } from '#labs/raft/lab.js';
import { rmiLab } from '#labs/rmi/lab.js';
import { rollingRestartLab } from '#labs/rolling-restart/lab.js';
import { rpcLab } from '#labs/rpc/lab.js';
import { storeLab } from '#labs/store/lab.js';
import { activeActiveTexts } from '#labs/active-active/report.js';
import { balancingTexts } from '#labs/balancing/report.js';
import { baseTexts } from '#labs/base/report.js';
import { cacheTexts } from '#labs/cache/report.js';
import { capTexts } from '#labs/cap/report.js';
import { commitTexts } from '#labs/commit/report.js';
import { consistencyTexts } from '#labs/consistency/report.js';
import { failoverTexts } from '#labs/failover/report.js';
import { heartbeatTexts } from '#labs/heartbeat/report.js';
import { ioTexts } from '#labs/io/report.js';
import { labEntry, type LabEntry } from '#labs/shared/report/lab-report.js';
import { linearizableTexts } from '#labs/linearizable/report.js';
import { nettyTexts } from '#labs/netty/report.js';
import { paxosTexts } from '#labs/paxos/report.js';
import { raftTexts } from '#labs/raft/report.js';
import { rmiTexts } from '#labs/rmi/report.js';
import { rollingRestartTexts } from '#labs/rolling-restart/report.js';
import { rpcTexts } from '#labs/rpc/report.js';
import { storeLabTexts } from '#labs/store/report.js';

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
