/**
 * Strings of Java: each UTF-16 unit by itself has one to three bytes, so an emoji has six. NUL has two bytes.
 */
export function decodeModifiedUtf8(bytes: Buffer): string {
  let isAscii = true;
  for (let index = 0; index < bytes.length && isAscii; index++) isAscii = (bytes[index] ?? 0) < 0x80;
  if (isAscii) return bytes.toString('latin1');
  const units = Buffer.alloc(bytes.length * 2);
  let length = 0;
  for (let index = 0; index < bytes.length;) {
    const first = bytes[index++] ?? 0;
    let unit = first;
    if (first >= 0xe0) unit = ((first & 0x0f) << 12) | (next(index++) << 6) | next(index++);
    else if (first >= 0xc0) unit = ((first & 0x1f) << 6) | next(index++);
    length = units.writeUInt16LE(unit, length);
  }
  return units.toString('utf16le', 0, length);

  function next(index: number): number {
    return (bytes[index] ?? 0) & 0x3f;
  }
}

/**
 * @param target has room for three bytes for each unit
 * @returns the offset after the text
 */
export function writeModifiedUtf8(text: string, target: Buffer, offset: number): number {
  let end = offset;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit > 0 && unit < 0x80) {
      target[end++] = unit;
    } else if (unit < 0x800) {
      target[end++] = 0xc0 | (unit >> 6);
      target[end++] = 0x80 | (unit & 0x3f);
    } else {
      target[end++] = 0xe0 | (unit >> 12);
      target[end++] = 0x80 | ((unit >> 6) & 0x3f);
      target[end++] = 0x80 | (unit & 0x3f);
    }
  }
  return end;
}
