const lineEnd = 0x0a;
const maxLineLength = 64 * 1024;

type Place = 'size' | 'data' | 'data-end' | 'trailer';

/**
 * Finds the end of a body in chunked transfer coding (RFC 9112, section 7.1), for any division into packets.
 */
export class ChunkedBody {
  private place: Place = 'size';
  private left = 0;
  private line = '';

  /** Processes bytes from `from` on. Returns the end of the body, or undefined if it continues. */
  push(bytes: Buffer, from: number): number | undefined {
    let at = from;
    while (at < bytes.length) {
      if (this.place === 'data') {
        const taken = Math.min(this.left, bytes.length - at);
        this.left -= taken;
        at += taken;
        if (this.left === 0) this.place = 'data-end';
        continue;
      }
      const end = bytes.indexOf(lineEnd, at);
      this.line += bytes.toString('latin1', at, end === -1 ? bytes.length : end);
      if (this.line.length > maxLineLength) throw new Error('A line of a chunked body is too long');
      if (end === -1) return undefined;
      at = end + 1;
      const line = this.line.trimEnd();
      this.line = '';
      if (this.place === 'trailer' && line === '') return at;
      if (this.place === 'data-end' && line !== '') throw new Error('A chunk is longer than its size');
      if (this.place === 'size') this.startChunk(line);
      else if (this.place === 'data-end') this.place = 'size';
    }
    return undefined;
  }

  private startChunk(line: string): void {
    this.left = Number.parseInt(line, 16);
    if (!/^[\da-f]+[ \t]*(?:;|$)/i.test(line)) throw new Error(`Invalid size of a chunk: "${line}"`);
    this.place = this.left === 0 ? 'trailer' : 'data';
  }
}
