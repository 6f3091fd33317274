export const stateFolder: string;
