import { lazy } from '../parts/lazy.js';

// Only the exported page contains these parts, and their recordings.
const load = () => import('../exported/parts.js');

export const SourceNote = lazy(async () => (await load()).SourceNote);
export const RecordedCheckout = lazy(async () => (await load()).RecordedCheckout);
export const RecordedSales = lazy(async () => (await load()).RecordedSales);
