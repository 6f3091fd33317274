import { describeTracing } from '../tracing.js';

describeTracing(9);
describeTracing(10);
