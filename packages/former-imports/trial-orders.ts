export {
  findSmokeTestOrders as findTrialOrders,
  readSmokeTestOrders as readTrialOrders,
  removeSmokeTestOrders as removeTrialOrders,
  smokeTestAccounts as trialAccounts,
} from '#database/evolve/smoke-test-orders.js';
