import { CommitComparison } from './commit-comparison.js';
import { commitGroup } from './commit-group.js';
import { CommitLanes } from './commit-lanes.js';
import type { Simulation } from './simulation.js';

export const simulation: Simulation = { ...commitGroup, Lanes: CommitLanes, Comparison: CommitComparison };
