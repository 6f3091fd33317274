const moveMs = 700;
const easing = 'cubic-bezier(0.3, 0, 0.1, 1)';
const still = matchMedia('(prefers-reduced-motion: reduce)');

interface Place {
  readonly x: number;
  readonly y: number;
}

/**
 * Moves each part from its place in the former picture to its present one. A service that was in the monolith comes out
 * of it. All other new parts and all lines appear.
 */
export function animateChange(former: SVGElement, present: SVGElement): void {
  if (still.matches) return;
  for (const part of present.querySelectorAll<SVGGElement>('[data-part]')) {
    const origin = findOrigin(former, part.dataset['part'] ?? '');
    const place = placeOf(part.querySelector('rect'));
    const shift = origin === undefined ? '' : `translate(${origin.x - place.x}px, ${origin.y - place.y}px)`;
    const start = origin === undefined ? { opacity: 0 } : { transform: shift };
    part.animate([start, { opacity: 1, transform: 'none' }], { duration: moveMs, easing });
  }
  for (const line of present.querySelectorAll('.link, .frame, .machine'))
    line.animate([{ opacity: 0 }, { opacity: 0, offset: 0.5 }, { opacity: 1 }], { duration: moveMs });
}

function findOrigin(former: SVGElement, id: string): Place | undefined {
  const same = former.querySelector(`[data-part="${id}"] rect`);
  if (same !== null) return placeOf(same);
  const [service, number] = id.split(' ');
  const monolith = former.querySelector(`[data-part="monolith ${number}"]`);
  const contents = [...(monolith?.querySelectorAll('text') ?? [])];
  const line = contents.findIndex(({ textContent }) => textContent === service);
  if (monolith === null || line === -1) return undefined;
  const { x, y } = placeOf(monolith.querySelector('rect'));
  return {
    x,
    y: y + (line * Number(monolith.querySelector('rect')?.getAttribute('height'))) / contents.length,
  };
}

function placeOf(box: Element | null): Place {
  return { x: Number(box?.getAttribute('x')), y: Number(box?.getAttribute('y')) };
}
