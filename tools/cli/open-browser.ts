import { spawn } from 'node:child_process';

/** Opens an address in the browser, where there is one. Without a graphical session, xdg-open would start a text browser. */
export function openBrowser(url: string): void {
  const isMac = process.platform === 'darwin';
  const hasScreen = isMac || ['DISPLAY', 'WAYLAND_DISPLAY'].some((name) => process.env[name]);
  if (!hasScreen) return;
  const child = spawn(isMac ? 'open' : 'xdg-open', [url], { stdio: 'ignore', detached: true });
  // The user opens the printed address if the program is missing.
  child.on('error', () => undefined);
  child.unref();
}
