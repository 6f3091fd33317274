// Runs in the browser, as a script without imports. It calls nothing of the page, and sees what a visitor sees.
{
  interface TextBox {
    readonly node: Text;
    readonly text: string;
    readonly left: number;
    readonly right: number;
    readonly top: number;
    readonly bottom: number;
  }

  /** Lines of text may touch: only letters that cover each other are a mistake. */
  const touchingShare = 0.18;
  const minOverlapPixels = 1.5;
  const maxShownLetters = 40;
  /** At 1280 × 720, for the last row of a room. */
  const minProjectedPixels = 20;
  const stillFrames = 4;
  const maxFrames = 120;

  const visibleTexts = (): Text[] => {
    const found: Text[] = [];
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      const isVisible = node.parentElement?.checkVisibility({
        opacityProperty: true,
        visibilityProperty: true,
      });
      if (isVisible === true && node.textContent?.trim() !== '') found.push(node as Text);
    }
    return found;
  };

  /** The part of a rectangle that no scrolling container hides. */
  const clip = (rectangle: DOMRect, element: Element | null): Omit<TextBox, 'node' | 'text'> => {
    let { left, right, top, bottom } = rectangle;
    for (let parent = element; parent !== null && parent !== document.body; parent = parent.parentElement) {
      if (getComputedStyle(parent).overflow === 'visible') continue;
      const frame = parent.getBoundingClientRect();
      left = Math.max(left, frame.left);
      right = Math.min(right, frame.right);
      top = Math.max(top, frame.top);
      bottom = Math.min(bottom, frame.bottom);
    }
    return { left, right, top, bottom };
  };

  const boxesOf = (node: Text): TextBox[] => {
    const range = document.createRange();
    range.selectNodeContents(node);
    const text = (node.textContent ?? '').trim().slice(0, maxShownLetters);
    return [...range.getClientRects()].flatMap((rectangle) => {
      const margin = rectangle.height * touchingShare;
      const { left, right, top, bottom } = clip(rectangle, node.parentElement);
      const box = { node, text, left, right, top: top + margin, bottom: bottom - margin };
      return box.right - box.left > minOverlapPixels && box.bottom > box.top ? [box] : [];
    });
  };

  const findOverlaps = (): string[] => {
    const boxes = visibleTexts()
      .flatMap(boxesOf)
      .toSorted((one, other) => one.top - other.top);
    return boxes.flatMap((box, index) => {
      const covering: string[] = [];
      for (const next of boxes.slice(index + 1)) {
        if (next.top >= box.bottom) break;
        const width = Math.min(box.right, next.right) - Math.max(box.left, next.left);
        // A shortened line has a second rectangle.
        if (width > minOverlapPixels && next.node !== box.node)
          covering.push(`"${box.text}" and "${next.text}"`);
      }
      return covering;
    });
  };

  /** Three Latin words in a row, outside of code and of names, which stay English. */
  const findLatinTexts = (): string[] =>
    visibleTexts()
      .filter((node) => node.parentElement?.closest('code, pre, [translate="no"], [lang="en"]') === null)
      .map((node) => node.textContent ?? '')
      .filter((text) => /[a-z]{2,}[ ,]+[a-z]{2,}[ ,]+[a-z]{2,}/i.test(text));

  /** An SVG can be drawn smaller than its own units. */
  const textPixels = (element: Element): number => {
    const pixels = Number.parseFloat(getComputedStyle(element).fontSize);
    return element instanceof SVGGraphicsElement ? pixels * (element.getScreenCTM()?.a ?? 1) : pixels;
  };

  const findSmallTexts = (minPixels: number): string[] =>
    visibleTexts().flatMap(({ parentElement, textContent }) => {
      const pixels = parentElement === null ? minPixels : textPixels(parentElement);
      // A text without size is for screen readers.
      return pixels > 0 && pixels < minPixels - 0.5 ? [`${pixels.toFixed(1)} px: ${textContent.trim()}`] : [];
    });

  const nextFrame = () => new Promise(requestAnimationFrame);

  /** Places of the parts that the page arranges by its own size, or slides into a new stage. */
  const readPlaces = (): string =>
    [...document.querySelectorAll('main, main > *, main button, [data-node], [data-part]')]
      .map((element) => element.getBoundingClientRect())
      .map(({ x, y, width, height }) => [x, y, width, height].map(Math.round).join())
      .join(' ');

  /** After a change of the window's size, the page measures itself, and needs a frame for each step. */
  const waitForLayout = async (): Promise<void> => {
    let places = '';
    for (let still = 0, frame = 0; still < stillFrames && frame < maxFrames; frame += 1) {
      await nextFrame();
      const now = readPlaces();
      still = now === places ? still + 1 : 0;
      places = now;
    }
  };

  const lookAtPage = async () => {
    await waitForLayout();
    return {
      hiddenWidth: document.documentElement.scrollWidth - innerWidth,
      hiddenHeight: document.documentElement.scrollHeight - innerHeight,
      overlaps: findOverlaps(),
      latinTexts: findLatinTexts(),
      smallTexts: findSmallTexts(minProjectedPixels),
    };
  };

  /** Steps through a simulation, and names each message that covers a message or a process, or leaves the picture. */
  const findCoveringMessages = async (): Promise<string[]> => {
    const found: string[] = [];
    for (let step = ''; step !== '✓';) {
      document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight', bubbles: true }));
      await new Promise((resolve) => setTimeout(resolve));
      step = document.querySelector('.sentence small')!.textContent;
      const frame = document.querySelector('.ring')!.getBoundingClientRect();
      for (const message of document.querySelectorAll('.in-flight')) {
        const box = message.getBoundingClientRect();
        if (box.top < frame.top || box.bottom > frame.bottom)
          found.push(`${step}: "${message.textContent}" is outside`);
        for (const other of document.querySelectorAll('.ring button')) {
          const { left, right, top, bottom } = other.getBoundingClientRect();
          const width = Math.min(box.right, right) - Math.max(box.left, left);
          const height = Math.min(box.bottom, bottom) - Math.max(box.top, top);
          if (other !== message && Math.min(width, height) > minOverlapPixels)
            found.push(`${step}: "${message.textContent}" covers "${other.textContent}"`);
        }
      }
    }
    return found;
  };
  Object.assign(globalThis, { lookAtPage, findCoveringMessages });
}
