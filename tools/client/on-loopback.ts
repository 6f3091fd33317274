/**
 * The address for calls to a shop or a console of this machine. They listen on 127.0.0.1, whereas `localhost` also
 * names ::1, where another program can have the same port, and would receive the token.
 */
export function onLoopback(url: string): string {
  return url.replace('//localhost:', '//127.0.0.1:');
}
