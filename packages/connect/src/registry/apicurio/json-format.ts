import { DataError, JsonWriter } from '@ottla/connect-data'
import { JsonConverter } from '../../converters/json/json-converter.ts'
import { schemaToJson } from '../../converters/json/schema-json.ts'
import type { ApicurioFormat } from './apicurio-format.ts'
import type { ApicurioConfig } from './apicurio-settings.ts'

const START = /^\s*\{\s*"schemaId"\s*:\s*(\d+)\s*,\s*"payload"\s*:/
const START_BYTES_MAX = 100

/** JsonConverter's envelope, with the schema's global ID in place of the schema. */
export function jsonFormat({ 'replace.null.with.default': replacesNull }: ApicurioConfig): ApicurioFormat {
  const writer = new JsonWriter({ writesNumericDecimals: false, replacesNull, hasEnvelope: true })
  return {
    artifactType: 'KCONNECT',
    idKind: 'globalId',
    formatSchema: (schema) => schemaToJson(schema, (part) => writer.writerOf(part)(part.default)),
    createWriter: (_stored, schema, id) => (value) =>
      Buffer.from(`{"schemaId":${id},"payload":${writer.writerOf(schema)(value)}}`),
    createReader(stored) {
      const converter = new JsonConverter({
        'schema.content': stored.at(-1),
        'replace.null.with.default': String(replacesNull),
      })
      return (payload) => converter.toConnectData('', payload)
    },
    split(bytes) {
      const start = START.exec(bytes.toString('latin1', 0, START_BYTES_MAX))
      const end = bytes.lastIndexOf('}')
      if (start === null || end < 0)
        throw new DataError('the data are not an object with "schemaId" followed by "payload"')
      return { kind: 'globalId', id: Number(start[1]), payload: bytes.subarray(start[0].length, end) }
    },
  }
}
