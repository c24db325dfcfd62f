// Turns each `.wat` file into a constant of TypeScript, so that the package needs no file beside its bundle.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import loadWabt from 'wabt'

const modules = [
  { source: 'block-decoders.wat', target: 'src/compression/block-decoders-code.ts', constant: 'BLOCK_DECODERS_WASM' },
  { source: 'crc32c-fold.wat', target: 'src/hashes/crc32c-fold-code.ts', constant: 'CRC32C_FOLD_WASM' },
]

/** Writes the files, or only compares them. Returns whether they are current. */
export async function assemble({ isCheck }) {
  const wabt = await loadWabt()
  return modules.map((module) => assembleOne(wabt, module, isCheck)).every(Boolean)
}

function assembleOne(wabt, { source, target, constant }, isCheck) {
  const { buffer } = wabt.parseWat(source, readFileSync(new URL(source, import.meta.url), 'utf8')).toBinary({})
  const lines = Buffer.from(buffer)
    .toString('base64')
    .match(/.{1,100}/g)
  const text = `// Generated from codegen/${source} by \`pnpm generate\`. Do not edit.
export const ${constant}: readonly string[] = [
${lines.map((line) => `  '${line}',\n`).join('')}]
`
  const file = new URL(`../${target}`, import.meta.url)
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return true
  if (isCheck) console.error(`${target} is not current: run \`pnpm generate\``)
  else writeFileSync(file, text)
  return !isCheck
}
