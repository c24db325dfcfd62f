import type { ConnectSchema, ConnectValue, SchemaAndValue } from '@ottla/connect-data'
import type { Converter, HeaderConverter } from '../plugin.ts'

/** Base class for converters that serialize headers in the same way as keys and values. */
export abstract class DataAndHeaderConverter implements Converter, HeaderConverter {
  abstract fromConnectData(topic: string, schema: ConnectSchema | null, value: ConnectValue): Uint8Array | null
  abstract toConnectData(topic: string, bytes: Uint8Array | null): SchemaAndValue

  fromConnectHeader(
    topic: string,
    _name: string,
    schema: ConnectSchema | null,
    value: ConnectValue,
  ): Uint8Array | null {
    return this.fromConnectData(topic, schema, value)
  }

  toConnectHeader(topic: string, _name: string, bytes: Uint8Array | null): SchemaAndValue {
    return this.toConnectData(topic, bytes)
  }
}
