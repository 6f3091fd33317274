// Kept apart, and in old syntax, so that an old Node can parse it and say what is wrong.
import './work-arounds.mjs';

const NEEDED = 26;

export function requireNode() {
  if (Number.parseInt(process.versions.node, 10) >= NEEDED) return;
  console.error(
    `Tristate needs Node ${NEEDED} or newer; this is Node ${process.versions.node} (${process.execPath}).`,
  );
  console.error(`Install it from https://nodejs.org, or with nvm:\n  nvm install ${NEEDED}`);
  process.exit(1);
}
