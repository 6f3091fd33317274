import { lazy } from '../parts/lazy.js';

// Only the exported page needs these components and their recordings. The PURE annotations let the bundler remove them
// from the page that the console serves.
const load = () => import('../exported/parts.js');

export const SourceNote = /* @__PURE__ */ lazy(async () => (await load()).SourceNote);
export const RecordedCheckout = /* @__PURE__ */ lazy(async () => (await load()).RecordedCheckout);
export const RecordedSales = /* @__PURE__ */ lazy(async () => (await load()).RecordedSales);
export const RecordingChoice = /* @__PURE__ */ lazy(async () => (await load()).RecordingChoice);
export const RecordingCaption = /* @__PURE__ */ lazy(async () => (await load()).RecordingCaption);
