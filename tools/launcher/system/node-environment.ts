import { codeCacheFolder } from '#bootstrap/shared/user-folders.mjs';

/**
 * By default glibc keeps what V8's compiler threads have freed, in one arena for each thread: about 8 MiB in each
 * process. Other systems ignore the variable.
 */
export const mallocEnvironment = {
  GLIBC_TUNABLES: 'glibc.malloc.arena_max=1:glibc.malloc.trim_threshold=262144',
};

/** Variables for each Node process of a shop. */
export const nodeEnvironment = { ...mallocEnvironment, TRISTATE_CODE_CACHE: codeCacheFolder };
