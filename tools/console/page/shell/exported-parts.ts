import { lazy } from '../parts/lazy.js';

// Only the exported page contains these parts, and their recordings. The annotations let the served page drop them.
const load = () => import('../exported/parts.js');

export const SourceNote = /* @__PURE__ */ lazy(async () => (await load()).SourceNote);
export const RecordedCheckout = /* @__PURE__ */ lazy(async () => (await load()).RecordedCheckout);
export const RecordedSales = /* @__PURE__ */ lazy(async () => (await load()).RecordedSales);
export const RecordingChoice = /* @__PURE__ */ lazy(async () => (await load()).RecordingChoice);
export const RecordingCaption = /* @__PURE__ */ lazy(async () => (await load()).RecordingCaption);
