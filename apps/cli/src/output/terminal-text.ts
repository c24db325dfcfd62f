import { isUtf8 } from 'node:buffer'
import { escaped } from './printable.ts'

/**
 * Escapes bytes so that a terminal displays rather than interprets them. Text keeps its newlines and tabs; binary data
 * becomes `\xHH`.
 */
export function forTerminal(bytes: Buffer): Buffer {
  if (isUtf8(bytes)) return Buffer.from(bytes.toString().replace(/[^\P{Cc}\n\t]|\p{Bidi_Control}/gu, escaped))
  return Buffer.from(bytes.toString('latin1').replace(/[^ -~]/g, escaped))
}

export { bufferOf } from '@ottla/record-io'
