// bootstrap/build/page.mjs generates this module while it bundles the page.
import type { LabView } from './lab-view.js';

/** The id and the view of each lab in tools/labs/registry.ts, in the order of that file. */
export declare const registeredViews: ReadonlyArray<readonly [id: string, view: LabView]>;
