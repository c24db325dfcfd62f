// Turns `block-decoders.wat` into a constant of TypeScript, so that the package needs no file beside its bundle.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import loadWabt from 'wabt'

const source = new URL('block-decoders.wat', import.meta.url)
const target = new URL('../src/compression/block-decoders-code.ts', import.meta.url)

/** Writes the file, or only compares it. Returns whether it is current. */
export async function assemble({ isCheck }) {
  const { buffer } = (await loadWabt()).parseWat('block-decoders.wat', readFileSync(source, 'utf8')).toBinary({})
  const lines = Buffer.from(buffer)
    .toString('base64')
    .match(/.{1,100}/g)
  const text = `// Generated from codegen/block-decoders.wat by \`pnpm generate\`. Do not edit.
export const BLOCK_DECODERS_WASM: readonly string[] = [
${lines.map((line) => `  '${line}',\n`).join('')}]
`
  if (existsSync(target) && readFileSync(target, 'utf8') === text) return true
  if (isCheck) console.error('src/compression/block-decoders-code.ts is not current: run `pnpm generate`')
  else writeFileSync(target, text)
  return !isCheck
}
