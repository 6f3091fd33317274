/** The element in which `tristate console --export` stores its data. A served page has none. */
export const exportedElement: HTMLElement | null = document.getElementById('exported');

/** Whether the page is one file without a server. Its screens are then simulated or recorded. */
export const isExported: boolean = exportedElement !== null;

/** Screens that only a running shop can fill. */
const liveOnly = /^\/experiments\b/;

export const isOffered = (address: string): boolean => !isExported || !liveOnly.test(address);
