import { readFileSync } from 'node:fs'

/** Reads a hex dump in `testdata/`. Lines that start with `#` are comments. */
export function goldenBytes(name: string): Uint8Array {
  const text = readFileSync(new URL(`../../testdata/${name}`, import.meta.url), 'utf8')
  const lines = text.split('\n').filter((line) => !line.startsWith('#'))
  return new Uint8Array(Buffer.from(lines.join(''), 'hex'))
}
