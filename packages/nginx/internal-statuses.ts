/** With these statuses, nginx passes a request from one location to another. No service uses them. */
export const internalStatus = { overloaded: 418, spare: 419, unreadBody: 420 } as const;
