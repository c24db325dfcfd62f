import type { ConnectValue } from '@ottla/connect-data'
import { type ConnectSchema, type OnLoss, type SchemaAndValue, schemas, watchNulls } from '@ottla/connect-data'
import { bufferOf } from '@ottla/platform'
import type { HeaderConverter } from '../../plugin.ts'
import { HeaderParser } from './header-parser.ts'
import { formatHeader } from './header-text.ts'

const REMEDY = 'Set header.converter=JsonConverter with exact.values=true, and send the records again'

/**
 * Writes header values as strings and infers their types when reading. For example, the string `5` is read as an int8,
 * and the string `1,2` is read as the number 1.
 */
export class SimpleHeaderConverter implements HeaderConverter {
  #checkNulls: ReturnType<typeof watchNulls> | undefined

  /** Reading loses nothing, because a sink gets the original bytes with the inferred value. */
  watchLosses(onLoss: OnLoss): void {
    this.#checkNulls = watchNulls((loss) => onLoss({ ...loss, remedy: REMEDY }))
  }

  fromConnectHeader(
    _topic: string,
    _name: string,
    schema: ConnectSchema | null,
    value: ConnectValue,
  ): Uint8Array | null {
    this.#checkNulls?.(schema, value)
    return value === null || value === undefined ? null : Buffer.from(formatHeader(value, schema))
  }

  toConnectHeader(_topic: string, _name: string, bytes: Uint8Array | null): SchemaAndValue {
    if (bytes === null) return { schema: null, value: null }
    const text = bufferOf(bytes).toString()
    return text === '' ? { schema: schemas.string(), value: '' } : new HeaderParser(text).parse()
  }
}
