/**
 * Size of each shared memory zone. nginx rejects a zone of fewer than eight pages, and a page has 16 KiB on Apple
 * Silicon and 64 KiB on some ARM servers. Pages that stay unused cost no memory.
 */
export const zoneSize = '512k';
