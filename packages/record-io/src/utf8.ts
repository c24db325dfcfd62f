import { isUtf8 } from 'node:buffer'
import { UsageError } from './user-errors.ts'

/** Decodes input that must be text. `toString` would silently replace the letters of another encoding. */
export function decodeUtf8(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString()
  throw new UsageError(
    'this is not UTF-8; save the file as UTF-8, or convert it, as with iconv -f windows-1252 -t utf-8',
  )
}
