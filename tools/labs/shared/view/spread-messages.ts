/** The largest distance by which a message is moved. */
const maxShiftPixels = 400;

/**
 * Moves each message in `picture` to the nearest place where it covers neither a process nor an earlier message. The
 * sizes depend on the language and the window, so they are read from the page.
 */
export function spreadMessages(picture: HTMLElement | null): void {
  if (picture === null) return;
  const { top, bottom } = picture.getBoundingClientRect();
  const taken: DOMRect[] = [];
  for (const button of picture.querySelectorAll('button')) {
    button.style.margin = '0';
    const box = button.getBoundingClientRect();
    const { x, y, height } = box;
    const covers = (other: DOMRect): boolean =>
      box.left < other.right && other.left < box.right && box.top < other.bottom && other.top < box.bottom;
    // The search follows a spiral, within the height of the picture.
    if (button.matches('.in-flight'))
      for (let shift = 0; shift < maxShiftPixels && taken.some(covers); shift += 0.1) {
        box.x = x + shift * Math.sin(shift * 4);
        box.y = Math.max(top, Math.min(bottom - height, y + shift * Math.cos(shift * 4)));
      }
    button.style.margin = `${box.y - y}px ${box.x - x}px`;
    taken.push(box);
  }
}
