/** Replaces a part of the shop by a broken one. Returns the function that restores it. */
export type Plant = () => () => void;

/** `broken` gets the original, which may be a private method. */
export function replace<Original>(
  target: object,
  name: string,
  broken: (original: Original) => Original,
): Plant {
  const parts = target as Record<string, Original | undefined>;
  return () => {
    const original = parts[name];
    if (original === undefined) throw new Error(`There is no ${name} to replace`);
    parts[name] = broken(original);
    return () => {
      parts[name] = original;
    };
  };
}

export function all(...plants: readonly Plant[]): Plant {
  return () => {
    const restores = plants.map((plant) => plant());
    return () => {
      for (const restore of restores) restore();
    };
  };
}
