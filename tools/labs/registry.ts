// Every lab has one line here. The console lists the labs in this order, which is the order of a talk.
// The command line imports this file. bootstrap/build/page.mjs only reads the folder names from it, and adds each lab's
// view to the console. So no server code reaches the browser.
export { commitReport } from './commit/report.js';
export { capReport } from './cap/report.js';
export { failoverReport } from './failover/report.js';
export { consistencyReport } from './consistency/report.js';
export { activeActiveReport } from './active-active/report.js';
export { heartbeatReport } from './heartbeat/report.js';
export { balancingReport } from './balancing/report.js';
export { cacheReport } from './cache/report.js';
export { baseReport } from './base/report.js';
export { rollingRestartReport } from './rolling-restart/report.js';
export { paxosReport } from './paxos/report.js';
export { raftReport } from './raft/report.js';
export { storeReport } from './store/report.js';
export { linearizableReport } from './linearizable/report.js';
export { rpcReport } from './rpc/report.js';
export { ioReport } from './io/report.js';
export { nettyReport } from './netty/report.js';
export { rmiReport } from './rmi/report.js';
