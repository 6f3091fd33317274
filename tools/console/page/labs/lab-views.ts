import { activeActiveTexts } from '#labs/active-active/texts.js';
import { BalancingPicture } from '#labs/balancing/view/picture.js';
import { balancingTexts } from '#labs/balancing/texts.js';
import { BasePicture } from '#labs/base/view/picture.js';
import { baseTexts } from '#labs/base/texts.js';
import { CachePicture } from '#labs/cache/view/picture.js';
import { cacheTexts } from '#labs/cache/texts.js';
import { CapPicture } from '#labs/cap/view/picture.js';
import { capTexts } from '#labs/cap/texts.js';
import { CommitPicture } from '#labs/commit/view/picture.js';
import { commitTexts } from '#labs/commit/texts.js';
import { paxosTexts, raftTexts } from '#labs/paxos/texts.js';
import { PaxosPicture, RaftPicture } from '#labs/shared/view/lazy-ring.js';
import { ConsistencyPicture } from '#labs/consistency/view/picture.js';
import { consistencyTexts } from '#labs/consistency/texts.js';
import { FailoverPicture } from '#labs/failover/view/picture.js';
import { failoverTexts } from '#labs/failover/texts.js';
import { GeneralPicture } from './general-picture.js';
import { heartbeatTexts } from '#labs/heartbeat/texts.js';
import { IoPicture } from '#labs/io/view/picture.js';
import { ioTexts } from '#labs/io/texts.js';
import { linearizableTexts } from '#labs/linearizable/texts.js';
import { loadTexts } from './load/load-texts.js';
import { SecondsTable } from './load/seconds-table.js';
import { NettyPicture } from '#labs/netty/view/picture.js';
import { nettyTexts } from '#labs/netty/texts.js';
import { RpcPicture } from '#labs/rpc/view/picture.js';
import { rpcTexts } from '#labs/rpc/texts.js';
import type { RunKind } from '#contract/console/run-kinds.js';
import type { LabView } from './lab-view.js';
import { RmiPicture } from '#labs/rmi/view/picture.js';
import { rmiTexts } from '#labs/rmi/texts.js';
import { RollingRestartPicture } from '#labs/rolling-restart/view/picture.js';
import { rollingRestartTexts } from '#labs/rolling-restart/texts.js';
import { storeTexts } from '#labs/store/texts.js';
import { wordsOf } from '#pictures/code-as-words.js';

/** In the order of a talk: one process, then a database, then a whole shop. */
const views: Readonly<Record<string, LabView>> = {
  commit: {
    icon: 'M13 22h22v18H13zM17 22v-6a7 7 0 0 1 14 0v6M24 29v5',
    texts: commitTexts,
    Picture: CommitPicture,
  },
  cap: {
    icon: 'M4 24a8 8 0 1 0 16 0a8 8 0 1 0-16 0M28 24a8 8 0 1 0 16 0a8 8 0 1 0-16 0M27 7l-6 34',
    texts: capTexts,
    Picture: CapPicture,
  },
  failover: {
    icon: 'M4 38h40M8 38V22M15 38V16M34 38V18M41 38V24',
    texts: failoverTexts,
    Picture: FailoverPicture,
  },
  consistency: {
    icon: 'M24 8a16 16 0 1 0 0 32a16 16 0 1 0 0-32M24 15v10l7 4',
    texts: consistencyTexts,
    Picture: ConsistencyPicture,
  },
  'active-active': {
    icon: 'M5 24a7 7 0 1 0 14 0a7 7 0 1 0-14 0M29 24a7 7 0 1 0 14 0a7 7 0 1 0-14 0M17 18h14M31 30H17',
    texts: activeActiveTexts,
    Picture: GeneralPicture,
  },
  heartbeat: { icon: 'M3 26h10l4-12l7 24l5-17l3 5h13', texts: heartbeatTexts, Picture: GeneralPicture },
  balancing: {
    icon: 'M5 24h9l18-14h8M14 24h26M14 24l18 14h8',
    texts: balancingTexts,
    Picture: BalancingPicture,
  },
  load: { icon: 'M4 38h10l8-26l8 26h14', texts: loadTexts, Picture: SecondsTable },
  cache: {
    icon: 'M24 6l14 5v12c0 9-6 15-14 19c-8-4-14-10-14-19V11z',
    texts: cacheTexts,
    Picture: CachePicture,
  },
  base: { icon: 'M9 36a18 18 0 1 1 30 0M24 28l8-11', texts: baseTexts, Picture: BasePicture },
  'rolling-restart': {
    icon: 'M38 24a14 14 0 1 1-5-11M34 5v9h-9',
    texts: rollingRestartTexts,
    Picture: RollingRestartPicture,
  },
  paxos: {
    icon: 'M24 5v9M24 34v9M5 24h9M34 24h9M16 24a8 8 0 1 0 16 0a8 8 0 1 0-16 0',
    texts: paxosTexts,
    Picture: PaxosPicture,
  },
  raft: {
    icon: 'M8 12h32M8 24h32M8 36h20M18 8v8M30 20v8M24 32v8',
    texts: raftTexts,
    Picture: RaftPicture,
  },
  store: {
    icon: 'M10 8h28v9H10zM10 20h28v9H10zM10 32h28v9H10zM15 12h.1M15 24h.1M15 36h.1',
    texts: storeTexts,
    Picture: GeneralPicture,
  },
  linearizable: {
    icon: 'M8 16h32M8 32h32M14 16v16M24 16v16M34 16v16',
    texts: linearizableTexts,
    Picture: GeneralPicture,
  },
  rpc: {
    icon: 'M6 16h32M31 9l7 7l-7 7M42 33H10M17 26l-7 7l7 7',
    texts: rpcTexts,
    Picture: RpcPicture,
  },
  io: {
    icon: 'M8 10h.1M19 10h.1M30 10h.1M41 10h.1M8 16l16 18M19 16l5 18M30 16l-6 18M41 16L24 34M14 38h20',
    texts: ioTexts,
    Picture: IoPicture,
  },
  netty: {
    icon: 'M4 14h12M32 14h12M4 24h40M4 34h22M38 34h6',
    texts: nettyTexts,
    Picture: NettyPicture,
  },
  rmi: {
    icon: 'M6 14h14v20H6zM28 14h14v20H28zM20 20h8M28 28h-8',
    texts: rmiTexts,
    Picture: RmiPicture,
  },
};

const flask = 'M19 6h10M21 6v12L10 38a3 3 0 0 0 3 4h22a3 3 0 0 0 3-4L27 18V6';

/** A new lab needs no code here: its description and the codes of its events are its texts. */
export function viewOf({ id, summary }: Pick<RunKind, 'id' | 'summary'>): LabView {
  if (Object.hasOwn(views, id)) return views[id] as LabView;
  const texts = {
    topic: wordsOf(id),
    question: summary,
    explanation: '',
    params: {},
    steps: {},
    verdicts: {},
  };
  return { icon: flask, texts: () => texts, Picture: GeneralPicture };
}

/** New labs come last. */
export function inOrder(kinds: readonly RunKind[]): RunKind[] {
  const ids = Object.keys(views);
  const rank = ({ id }: RunKind): number => (ids.includes(id) ? ids.indexOf(id) : ids.length);
  return kinds.toSorted((one, other) => rank(one) - rank(other));
}
