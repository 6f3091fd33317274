// Runs in the browser, as a script without imports.
{
  /** Every outcome that a card has shown, with the key of its order. */
  const shownOutcomes: string[] = [];
  const note = (): void => {
    for (const card of document.querySelectorAll<HTMLElement>('[data-key]')) {
      const shown = `${card.dataset['key']} ${card.dataset['outcome']}`;
      if (!shownOutcomes.includes(shown)) shownOutcomes.push(shown);
    }
  };
  // An outcome can be replaced before a test has polled it.
  new MutationObserver(note).observe(document, {
    subtree: true,
    childList: true,
    attributes: true,
    attributeFilter: ['data-outcome'],
  });
  Object.assign(globalThis, { shownOutcomes });
}
