import { isUtf8 } from 'node:buffer'
import { escaped } from './printable.ts'

/** Bytes that a terminal shows and does not obey. Lines and tabs stay; binary data become `\xHH`. */
export function forTerminal(bytes: Buffer): Buffer {
  if (isUtf8(bytes)) return Buffer.from(bytes.toString().replace(/[^\P{Cc}\n\t]/gu, escaped))
  return Buffer.from(bytes.toString('latin1').replace(/[^ -~]/g, escaped))
}

export { bufferOf } from '@ottla/record-io'
