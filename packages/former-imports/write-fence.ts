export {
  blockSourceWrites as fenceSources,
  blockTargetWrites as fenceTargets,
  bypassWriteBlock as passFence,
  lockSources as blockWrites,
  lockTargets,
  openTargets,
  removeWriteBlocks as liftFences,
  writeBlockedAs as fencedAs,
} from '#database/evolve/write-block.js';
