export const stateFolder: string;
export const codeCacheFolder: string;
