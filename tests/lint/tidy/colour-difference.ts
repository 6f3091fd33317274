/** Red, green and blue as linear light, from 0 to 1. */
type Light = readonly [number, number, number];
type Matrix = readonly [Light, Light, Light];

/** Machado, Oliveira and Fernandes, "A physiologically-based model for simulation of color vision deficiency", 2009. */
export const visions = {
  normal: [
    [1, 0, 0],
    [0, 1, 0],
    [0, 0, 1],
  ],
  protan: [
    [0.152286, 1.052583, -0.204868],
    [0.114503, 0.786281, 0.099216],
    [-0.003882, -0.048116, 1.051998],
  ],
  deutan: [
    [0.367322, 0.860646, -0.227968],
    [0.280085, 0.672501, 0.047413],
    [-0.01182, 0.04294, 0.968881],
  ],
  tritan: [
    [1.255528, -0.076749, -0.178779],
    [-0.078411, 0.930809, 0.147602],
    [0.004733, 0.691367, 0.3039],
  ],
} as const satisfies Readonly<Record<string, Matrix>>;

export type Vision = keyof typeof visions;

/** Difference of two colours (`#1369cc`) as a person with this vision sees it. 1 is just visible. */
export function colourDifference(one: string, other: string, vision: Vision): number {
  return ciede2000(toLab(lightOf(one), visions[vision]), toLab(lightOf(other), visions[vision]));
}

/** Contrast of WCAG 2: from 1 to 21. Text needs 4.5. */
export function contrast(one: string, other: string): number {
  const [dark = 0, bright = 0] = [one, other].map(luminance).toSorted((a, b) => a - b);
  return (bright + 0.05) / (dark + 0.05);
}

function luminance(colour: string): number {
  return multiply([0.2126, 0.7152, 0.0722], lightOf(colour));
}

function lightOf(colour: string): Light {
  const channel = (index: number): number => {
    const value = Number.parseInt(colour.slice(1 + 2 * index, 3 + 2 * index), 16) / 255;
    return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
  };
  return [channel(0), channel(1), channel(2)];
}

const multiply = (row: Light, [r, g, b]: Light): number => row[0] * r + row[1] * g + row[2] * b;

const toXyz: Matrix = [
  [0.4124564, 0.3575761, 0.1804375],
  [0.2126729, 0.7151522, 0.072175],
  [0.0193339, 0.119192, 0.9503041],
];
const white: Light = [0.95047, 1, 1.08883];

function toLab(light: Light, vision: Matrix): Light {
  const clamp = (value: number): number => Math.min(1, Math.max(0, value));
  const seen: Light = [
    clamp(multiply(vision[0], light)),
    clamp(multiply(vision[1], light)),
    clamp(multiply(vision[2], light)),
  ];
  const scale = (index: 0 | 1 | 2): number => {
    const value = multiply(toXyz[index], seen) / white[index];
    return value > 216 / 24389 ? Math.cbrt(value) : (24389 / 27 / 116) * value + 16 / 116;
  };
  const [x, y, z] = [scale(0), scale(1), scale(2)];
  return [116 * y - 16, 500 * (x - y), 200 * (y - z)];
}

const { abs, atan2, cos, exp, hypot, sin, sqrt, PI } = Math;
const degrees = (value: number): number => (value * PI) / 180;

/** Sharma, Wu and Dalal, "The CIEDE2000 color-difference formula", 2005, with its names. */
export function ciede2000([l1, a1, b1]: Light, [l2, a2, b2]: Light): number {
  const weight = (c: number): number => sqrt(c ** 7 / (c ** 7 + 25 ** 7));
  const g = 0.5 * (1 - weight((hypot(a1, b1) + hypot(a2, b2)) / 2));
  const [c1, c2] = [hypot(a1 * (1 + g), b1), hypot(a2 * (1 + g), b2)];
  const hue = (a: number, b: number): number => (atan2(b, a * (1 + g)) + 2 * PI) % (2 * PI);
  const [h1, h2] = [hue(a1, b1), hue(a2, b2)];
  const isGrey = c1 * c2 === 0;
  const turn = abs(h2 - h1) <= PI ? 0 : h2 > h1 ? -2 * PI : 2 * PI;
  const deltaH = isGrey ? 0 : 2 * sqrt(c1 * c2) * sin((h2 - h1 + turn) / 2);
  const meanH = isGrey ? h1 + h2 : (h1 + h2 + (turn === 0 ? 0 : h1 + h2 < 2 * PI ? 2 * PI : -2 * PI)) / 2;
  const [meanL, meanC] = [(l1 + l2) / 2, (c1 + c2) / 2];
  const t =
    1 -
    0.17 * cos(meanH - degrees(30)) +
    0.24 * cos(2 * meanH) +
    0.32 * cos(3 * meanH + degrees(6)) -
    0.2 * cos(4 * meanH - degrees(63));
  const lightness = (l2 - l1) / (1 + (0.015 * (meanL - 50) ** 2) / sqrt(20 + (meanL - 50) ** 2));
  const chroma = (c2 - c1) / (1 + 0.045 * meanC);
  const tone = deltaH / (1 + 0.015 * meanC * t);
  const rotation =
    -sin(degrees(60) * exp(-(((meanH - degrees(275)) / degrees(25)) ** 2))) * 2 * weight(meanC);
  return sqrt(lightness ** 2 + chroma ** 2 + tone ** 2 + rotation * chroma * tone);
}
