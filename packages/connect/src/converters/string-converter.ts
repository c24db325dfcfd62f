import type { ConnectSchema, ConnectValue, SchemaAndValue } from '@ottla/connect-data'
import { bytesOf, javaText } from '@ottla/connect-data'
import { type ConfigDef, type Properties, parseConfig } from '../config/config-def.ts'
import { DataAndHeaderConverter } from './data-and-header-converter.ts'
import { type Encoding, encodingOf } from './string-encoding.ts'

export const stringSettings = {
  'converter.encoding': {
    type: 'STRING',
    default: 'UTF-8',
    importance: 'HIGH',
    doc: 'The Java name of the character encoding for strings.',
  },
} as const satisfies ConfigDef

const optionalString: ConnectSchema = { type: 'string', optional: true }

/** Writes strings unchanged, and other values in the format of Java's `toString()`. */
export class StringConverter extends DataAndHeaderConverter {
  readonly #encoding: Encoding

  constructor(properties: Properties) {
    super()
    this.#encoding = encodingOf(parseConfig(stringSettings, properties)['converter.encoding'])
  }

  fromConnectData(_topic: string, schema: ConnectSchema | null, value: ConnectValue): Uint8Array | null {
    if (value === null || value === undefined) return null
    return this.#encoding.encode(typeof value === 'string' ? value : javaText(value, schema))
  }

  toConnectData(_topic: string, bytes: Uint8Array | null): SchemaAndValue {
    if (bytes === null) return { schema: optionalString, value: null }
    const text = this.#encoding.decode(bytesOf(bytes)!)
    return { schema: optionalString, value: text }
  }
}
