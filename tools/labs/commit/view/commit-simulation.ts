import { CommitComparison } from './commit-comparison.js';
import { commitGroup } from './commit-group.js';
import { CommitLanes } from './commit-lanes.js';

export const simulation: typeof commitGroup = {
  ...commitGroup,
  Lanes: CommitLanes,
  Comparison: CommitComparison,
};
