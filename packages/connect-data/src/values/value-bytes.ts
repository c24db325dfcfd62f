import { bufferOf } from '@ottla/platform'
import type { ConnectValue } from './value.ts'

/** Returns a Buffer view of a bytes value, or undefined for any other value. */
export function bytesOf(value: ConnectValue): Buffer | undefined {
  if (value instanceof Buffer) return value
  if (value instanceof Uint8Array) return bufferOf(value)
  if (value instanceof DataView) return bufferOf(value)
  return undefined
}
