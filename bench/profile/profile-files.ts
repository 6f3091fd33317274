/** File names that the profiler and its caller share. */
export const startFile = 'start';
export const stopFile = 'stop';
export const profileEnding = '.cpuprofile';
export const samplingIntervalUs = 500;
