export function listConsoleFiles(): string[];
export function listImageFiles(): string[];
export function hashImageFiles(): Record<string, string>;
