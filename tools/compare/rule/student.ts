const knownValues = new Map<string, number>();

/** Returns the value that Student's t exceeds with the probability `risk`. Infinity without a degree of freedom. */
export function criticalValue(degrees: number, risk: number): number {
  if (degrees < 1) return Infinity;
  const key = `${degrees} ${risk}`;
  const known = knownValues.get(key);
  if (known !== undefined) return known;
  let [low, high] = [0, Math.PI / 2];
  for (let step = 0; step < 50; step++) {
    const angle = (low + high) / 2;
    if (centralShare(angle, degrees) < 1 - 2 * risk) low = angle;
    else high = angle;
  }
  const value = Math.sqrt(degrees) * Math.tan(high);
  knownValues.set(key, value);
  return value;
}

/** The probability that |t| is below √degrees · tan(angle) (Abramowitz and Stegun, formulas 26.7.3 and 26.7.4). */
function centralShare(angle: number, degrees: number): number {
  const [sine, cosine] = [Math.sin(angle), Math.cos(angle)];
  const isOdd = degrees % 2 === 1;
  let sum = 0;
  let term = isOdd ? cosine : 1;
  for (let power = isOdd ? 1 : 0; power <= degrees - 2; power += 2) {
    sum += term;
    term *= (cosine * cosine * (power + 1)) / (power + 2);
  }
  return isOdd ? (2 / Math.PI) * (angle + sine * sum) : sine * sum;
}
