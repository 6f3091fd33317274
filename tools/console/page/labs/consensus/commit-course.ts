import { CommitComparison } from './commit-comparison.js';
import { commitGroup } from './commit-group.js';
import { CommitLanes } from './commit-lanes.js';
import type { Course } from './course.js';

export const course: Course = { ...commitGroup, Lanes: CommitLanes, Comparison: CommitComparison };
