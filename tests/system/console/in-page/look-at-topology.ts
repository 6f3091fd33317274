// Runs in the browser, as a script without imports. It measures the diagram on the console's Topology screen.
{
  interface Place {
    readonly x: number;
    readonly y: number;
  }

  const stepPixels = 3;
  /**
   * Two lines look like one line if they stay within `nearPixels` of each other for more than `maxNearSteps` steps of
   * `stepPixels`. Lines that only cross are that close for fewer steps.
   */
  const nearPixels = 2.5;
  const maxNearSteps = 4;

  const all = <Found extends Element>(selector: string): Found[] => [
    ...document.querySelectorAll<Found>(selector),
  ];
  const nameOf = (element: Element): string =>
    element.getAttribute('data-node') ?? element.textContent.slice(0, 30);

  const isInside = ({ x, y }: Place, element: Element, margin: number): boolean => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    return x > left - margin && x < right + margin && y > top - margin && y < bottom + margin;
  };

  const overlap = (one: Element, other: Element): boolean => {
    const [a, b] = [one.getBoundingClientRect(), other.getBoundingClientRect()];
    return a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1;
  };

  const placesOf = (path: SVGPathElement): Place[] => {
    const length = path.getTotalLength();
    const matrix = path.getScreenCTM() ?? undefined;
    return Array.from({ length: Math.ceil(length / stepPixels) + 1 }, (_, step) => {
      const { x, y } = path.getPointAtLength(step * stepPixels).matrixTransform(matrix);
      return { x, y };
    });
  };

  const touches = (place: Place | undefined, service: string): boolean => {
    const [drawn] = all(`[data-group="${service}"], [data-node="${service}"], .node.${service}`);
    return place !== undefined && drawn !== undefined && isInside(place, drawn, 2);
  };

  const findFlawsOfLines = (boxes: readonly Element[]): string[] => {
    const lines = all<SVGPathElement>('path[data-link]').map((path) => ({
      link: path.dataset['link'] ?? '',
      trunk: path.parentElement,
      places: placesOf(path),
    }));
    return lines.flatMap(({ link, trunk, places }, index) => {
      const [from = '', to = ''] = link.split(' ');
      const isNear = (one: Place): boolean =>
        places.some(({ x, y }) => Math.abs(one.x - x) < nearPixels && Math.abs(one.y - y) < nearPixels);
      const longestRun = (others: readonly Place[]): number =>
        Math.max(
          ...others
            .map((one) => (isNear(one) ? 'x' : ' '))
            .join('')
            .split(' ')
            .map((run) => run.length),
        );
      return [
        ...(touches(places[0], from) && touches(places.at(-1), to) ? [] : [`${link} ends elsewhere`]),
        ...boxes
          .filter((box) => places.some((place) => isInside(place, box, -2)))
          .map((box) => `${link} crosses ${nameOf(box)}`),
        ...lines
          .slice(index + 1)
          .filter((other) => other.trunk !== trunk && longestRun(other.places) > maxNearSteps)
          .map((other) => `${link} runs along ${other.link}`),
      ];
    });
  };

  /** Returns one sentence for each part that covers another part, is cut off, or connects the wrong services. */
  const findFlawsOfTopology = (): string[] => {
    const boxes = all(
      '.node, .group b, .corner :is(button, select, li, .takeover):not(.fault-bar *), .fault-bar, footer',
    );
    const isCutOff = (text: Element): boolean => text.scrollWidth > text.clientWidth + 1;
    return [
      ...boxes.flatMap((one, index) =>
        boxes
          .slice(index + 1)
          .flatMap((other) => (overlap(one, other) ? `${nameOf(one)} covers ${nameOf(other)}` : [])),
      ),
      ...all('.node, .group, .group b, .release, [data-lease] span')
        .filter((text) => !text.querySelector('.side') && isCutOff(text))
        .map((text) => `${nameOf(text)} is cut off`),
      ...all('.fault-bar, .observed')
        .filter((text) => text.scrollHeight > text.clientHeight + 2)
        .map((text) => `${nameOf(text)} is too long`),
      ...findFlawsOfLines(boxes),
    ];
  };

  /** Returns, for each link, the services that the tip of one of its arrowheads touches. */
  const findCalledServices = (): Record<string, string[]> =>
    Object.fromEntries(
      all<SVGPathElement>('[data-arrows]').map((path) => {
        const link = path.dataset['arrows'] ?? '';
        const tips = [...(path.getAttribute('d') ?? '').matchAll(/M(\S+) ([^L]+)/g)].map(([, x, y]) =>
          new DOMPoint(Number(x), Number(y)).matrixTransform(path.getScreenCTM() ?? undefined),
        );
        return [link, link.split(' ').filter((service) => tips.some((tip) => touches(tip, service)))];
      }),
    );
  Object.assign(globalThis, { findFlawsOfTopology, findCalledServices });
}
