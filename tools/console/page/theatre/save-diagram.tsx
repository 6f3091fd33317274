import { render } from 'preact';
import { timeoutOf } from '#protocols/trace/customer.js';
import { Diagram, LaneNames } from './diagram.js';
import { labelsOf } from './labels.js';
import { layOutSteps } from './layout.js';
import { dateOf } from './order-figures.js';
import { pictureOf } from './picture.js';
import type { ShownOrder } from './shown-order.js';
import { labelWords, protocols, texts } from './texts.js';
import { tellTimeout } from './timeout-summary.js';

const width = 1_280;
const font = 15;
const rowHeight = 22;
const namesHeight = 34;
const margin = 24;
const captionHeight = 36;

const everything = { top: -Infinity, bottom: Infinity };

/** Properties of the page's style that the file needs as attributes. */
const drawn = [
  'fill',
  'fill-opacity',
  'stroke',
  'stroke-width',
  'stroke-dasharray',
  'stroke-linejoin',
  'stroke-linecap',
  'paint-order',
  'opacity',
  'font-family',
  'font-weight',
  'text-anchor',
] as const;

/** Saves the whole diagram as an SVG file with its colours and its font. */
export async function saveDiagram(order: ShownOrder): Promise<void> {
  const svg = drawAlone(order);
  const font = await fontFace();
  const content = svg.replace(/^<svg[^>]*>/, (start) => `${start}<style>${font}</style>`);
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([content], { type: 'image/svg+xml' }));
  link.download = `order-${order.protocol ?? 'local'}-${order.gid.slice(0, 8)}.svg`;
  link.click();
  URL.revokeObjectURL(link.href);
}

/** Draws outside of the view, so that the file does not depend on the size of the window. */
function drawAlone(order: ShownOrder): string {
  const place = document.createElement('div');
  place.className = 'outside';
  document.body.append(place);
  try {
    render(<SavedDiagram order={order} />, place);
    const svg = place.querySelector('svg');
    if (svg === null) throw new Error('The diagram was not drawn');
    keepStyles([...svg.querySelectorAll('*')]);
    return new XMLSerializer().serializeToString(svg);
  } finally {
    render(null, place);
    place.remove();
  }
}

function SavedDiagram({ order }: { readonly order: ShownOrder }) {
  const picture = pictureOf(order.events);
  const inner = width - 2 * margin;
  const words = labelWords();
  const layout = layOutSteps(picture, { width: inner, font, rowHeight }, (step) => labelsOf(step, words));
  const title = texts().diagram(protocols()[order.protocol ?? ''] ?? '');
  const props = { picture, layout, width: inner, font, rowHeight, step: undefined, title, near: everything };
  const timeout = timeoutOf(order.events);
  const truths = timeout === undefined ? [] : tellTimeout(timeout);
  const bottom = Math.ceil(layout.height) + namesHeight + captionHeight;
  const height = bottom + truths.length * rowHeight + 2 * margin;
  return (
    <svg xmlns="http://www.w3.org/2000/svg" width={width} height={height} viewBox={`0 0 ${width} ${height}`}>
      <title>{title}</title>
      <rect class="paper" width={width} height={height} />
      <g transform={`translate(${margin} ${margin})`}>
        <LaneNames {...props} height={namesHeight} font={font} />
        <g transform={`translate(0 ${namesHeight})`}>
          <Diagram {...props} />
        </g>
        {truths.map((truth, line) => (
          <text key={truth} class="truth" y={bottom + line * rowHeight} font-size={font}>
            {truth}
          </text>
        ))}
        <text class="time caption" x={0} y={height - 2 * margin} font-size={font}>
          {title} · {texts().recorded(dateOf(order))} · {order.gid}
        </text>
      </g>
    </svg>
  );
}

/** Reads all styles first: the class of an element also decides about the elements in it. */
function keepStyles(elements: readonly Element[]): void {
  const styles = elements.map((element) => {
    const style = getComputedStyle(element);
    return drawn.map((name) => [name, style.getPropertyValue(name)] as const);
  });
  elements.forEach((element, index) => {
    element.removeAttribute('class');
    for (const [name, value] of styles[index] ?? []) if (value !== '') element.setAttribute(name, value);
  });
}

/** The page's font inside the file, so that it looks the same on a computer without this font. */
async function fontFace(): Promise<string> {
  const source = document.querySelector<HTMLLinkElement>('link[rel=preload][as=font]')?.href;
  if (source === undefined) return '';
  const bytes = new Uint8Array(await (await fetch(source)).arrayBuffer());
  const encoded = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  return `@font-face{font-family:Inter;font-weight:100 900;src:url(data:font/woff2;base64,${encoded})}`;
}
