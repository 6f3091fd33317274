import { codeCacheFolder } from '#bootstrap/shared/user-folders.mjs';

/** Variables for each Node process of a shop. */
export const nodeEnvironment = {
  // By default glibc keeps what V8's compiler threads have freed, in one arena for each thread: about 8 MiB in each
  // process. Other systems ignore the variable.
  GLIBC_TUNABLES: 'glibc.malloc.arena_max=1:glibc.malloc.trim_threshold=262144',
  TRISTATE_CODE_CACHE: codeCacheFolder,
};
